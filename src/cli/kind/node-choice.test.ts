import { expect, it } from 'vitest'
import { chooseNodes, type NodeChoice } from './node-choice.js'

async function choose(given: NodeChoice, usable: string[], env: NodeJS.ProcessEnv = {}): Promise<NodeChoice & { message?: string }> {
  const messages: string[] = []
  const choice = await chooseNodes(given, {
    env,
    criObstacle: async () => (usable.includes('cri') ? undefined : 'containers require Linux'),
    isUsable: async (engine) => usable.includes(engine),
    inform: (message) => messages.push(message),
  })
  return { ...choice, message: messages[0] }
}

it('keeps cri where it can run, or if no engine responds', async () => {
  expect(await choose({}, ['cri', 'docker'], { KIND_EXPERIMENTAL_PROVIDER: 'docker' })).toEqual({ runtime: 'cri' })
  expect(await choose({}, [])).toEqual({ runtime: 'cri' })
})

it("never replaces the user's choice", async () => {
  expect(await choose({ runtime: 'cri' }, ['docker'])).toEqual({ runtime: 'cri' })
  expect(await choose({ driver: 'podman' }, ['cri', 'docker'])).toEqual({ driver: 'podman' })
  expect(await choose({}, ['cri'], { QUORATE_DRIVER: 'docker' })).toEqual({})
})

it('falls back to the first engine that responds, and reports why', async () => {
  expect((await choose({}, ['docker', 'podman'])).driver).toBe('docker')
  expect(await choose({}, ['podman'])).toEqual({ driver: 'podman', message: expect.stringMatching(/^Using Podman.*require Linux$/) })
})

it('falls back only to the engine that KIND_EXPERIMENTAL_PROVIDER names', async () => {
  expect((await choose({}, ['docker'], { KIND_EXPERIMENTAL_PROVIDER: 'podman' })).driver).toBe('podman')
})

it('prefers an engine for the options of a lab', async () => {
  const surroundings = {
    env: {},
    criObstacle: async () => undefined,
    isUsable: async (engine: string) => engine === 'podman',
    inform: () => undefined,
  }
  expect(await chooseNodes({}, surroundings, true)).toEqual({ driver: 'podman' })
})
