import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { configHashAnnotation, configMirrorAnnotation, configSourceAnnotation } from '../../api/well-known.js'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import type { ResourceClient } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { type KubeletComponent, startKubeletComponent } from './main.js'

const waiting = { timeout: 20_000, interval: 10 }
const component: Container = { name: 'main', image: 'quorate/lb:v1', command: ['lb', '--no-such-flag'] }
const spec = {
  nodeName: 'n1',
  hostNetwork: true,
  restartPolicy: 'Never' as const,
  automountServiceAccountToken: false,
  containers: [component],
}
const kubeconfig = {
  'current-context': 'test',
  contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  clusters: [{ name: 'test', cluster: { server: 'https://127.0.0.1:1' } }],
  users: [{ name: 'test', user: {} }],
}

describe.each([
  { runtime: 'simulated', flags: [], outcome: /^sim:/ },
  { runtime: 'process', flags: ['--container-runtime-endpoint=process:'], outcome: /executable file not found/ },
])('a kubelet with the $runtime runtime', ({ flags, outcome }) => {
  let root: string
  let api: TestApiServer
  let pods: ResourceClient<Pod>
  let kubelet: KubeletComponent

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'kubelet-main-'))
    mkdirSync(join(root, 'manifests'))
    writeFileSync(
      join(root, 'manifests/static.yaml'),
      JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'static' }, spec }),
    )
    writeFileSync(join(root, 'kubeconfig'), JSON.stringify(kubeconfig))
    api = await testApiServer()
    pods = api.client.resource<Pod>(resources.pods)
    for (const namespace of ['default', 'kube-system'])
      await api.client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace } })
    const transport = () => api.server.transport({ name: 'system:node:n1', groups: ['system:nodes'] })
    const own = ['--kubeconfig=/kubeconfig', '--hostname-override=n1', '--pod-manifest-path=/manifests', '--port=0', '--healthz-port=0']
    kubelet = startKubeletComponent([...own, ...flags], {
      clock: realClock(),
      random: seededRandom(1),
      logger: silentLogger,
      resolvePath: (path) => join(root, path),
      hostedApiServers: { add: () => () => undefined, find: () => ({ transport }) },
    })
    await kubelet.ready
  })

  afterEach(async () => {
    await kubelet.stop()
    await api.stop()
    rmSync(root, { recursive: true, force: true })
  })

  /** Returns the container's ID, which names its runtime, or the reason why it cannot start. */
  const outcomeOf = (namespace: string, name: string): Promise<string> =>
    vi.waitUntil(async () => {
      const [status] = (await pods.get(namespace, name).catch(() => undefined))?.status?.containerStatuses ?? []
      return status?.containerID ?? status?.state?.waiting?.message
    }, waiting)

  it('runs a component in its own process only for a static pod', async () => {
    expect(await outcomeOf('default', 'static-n1')).toMatch(/^native:/)
    const forged = { [configSourceAnnotation]: 'file', [configHashAnnotation]: 'hash' }
    const cases = [
      { namespace: 'default', name: 'plain' },
      { namespace: 'kube-system', name: 'system' },
      { namespace: 'default', name: 'forged', annotations: forged },
    ]
    for (const metadata of cases) await pods.create({ metadata, spec })
    for (const { namespace, name } of cases) expect(await outcomeOf(namespace, name), name).toMatch(outcome)

    await pods.create({
      metadata: { namespace: 'default', name: 'mirror', annotations: { ...forged, [configMirrorAnnotation]: 'hash' } },
      spec,
    })
    await vi.waitFor(() => expect(pods.get('default', 'mirror')).rejects.toMatchObject({ reason: 'NotFound' }), waiting)
    expect(kubelet.staticPods().map(({ metadata }) => metadata.name)).toEqual(['static-n1'])
  })
})
