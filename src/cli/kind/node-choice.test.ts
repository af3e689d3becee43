import { expect, it } from 'vitest'
import { needsOwnComponents } from '../local/up-kind-file.js'
import { chooseNodes, type NodeChoice, type NodeRequest } from './node-choice.js'

async function choose(request: NodeRequest, usable: string[], env: NodeJS.ProcessEnv = {}): Promise<NodeChoice & { message?: string }> {
  const messages: string[] = []
  const choice = await chooseNodes(request, {
    env,
    usableEngine: async (engine) => (usable.includes(engine) ? { id: engine } : undefined),
    inform: (message) => messages.push(message),
  })
  return { ...choice, message: messages[0] }
}

it('uses the first engine that responds', async () => {
  expect((await choose({}, ['docker', 'podman'])).driver).toBe('docker')
  expect(await choose({}, ['podman'])).toMatchObject({ driver: 'podman', engineInfo: { id: 'podman' } })
})

it('uses cri if no engine responds, and reports that', async () => {
  expect(await choose({}, [])).toEqual({ runtime: 'cri', message: expect.stringMatching(/^Using --runtime cri/) })
})

it("never replaces the user's choice", async () => {
  expect(await choose({ runtime: 'cri' }, ['docker'])).toEqual({ runtime: 'cri' })
  expect(await choose({ driver: 'podman' }, ['docker'])).toEqual({ driver: 'podman' })
  expect(await choose({}, ['docker'], { QUORATE_DRIVER: 'namespaces' })).toEqual({})
})

it('uses only the engine that KIND_EXPERIMENTAL_PROVIDER names', async () => {
  expect((await choose({}, ['docker'], { KIND_EXPERIMENTAL_PROVIDER: 'podman' })).driver).toBe('podman')
})

it('needs an engine for the options of a lab', async () => {
  expect(await choose({}, ['podman'], { QUORATE_KIND_CONTROL_PLANE: 'pods' })).toEqual({ driver: 'podman', engineInfo: { id: 'podman' } })
  expect(await choose({}, [], { QUORATE_KIND_ALLOW_KERNEL_MODULES: 'true' })).toEqual({ driver: 'docker' })
})

it.each([
  [{}, {}, 'compact'],
  [{ image: 'kindest/node:v1.34.0' }, { QUORATE_DISTRIBUTION: 'quorate' }, 'compact'],
  [{ image: 'kindest/node:v1.34.0' }, {}, undefined],
  [{ kubernetesVersion: '1.34' }, {}, undefined],
  [{}, { QUORATE_KUBERNETES_VERSION: '1.34' }, undefined],
  [{ nodeImage: 'quorate-node' }, {}, undefined],
])('gives the request %j with the variables %j the control plane %s', async (request, env, controlPlane) => {
  expect((await choose(request, ['docker'], env)).controlPlane).toBe(controlPlane)
})

it('does not let its own choice of compact nodes overrule a pinned version', async () => {
  expect(needsOwnComponents({ ...(await choose({}, ['docker'])), wait: 0 })).toBeUndefined()
  expect(needsOwnComponents({ controlPlane: 'compact', wait: 0 })).toBe('--control-plane compact')
})
