/** Tests of failover make a partition with `docker network disconnect`, and heal it with `docker network connect`. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { demoImage } from '../../../src/manifests/images.js'
import { describeLaptop, soon } from '../../support/engine/as-user.js'
import { baseImage } from '../../support/engine/base-image.js'

describeLaptop('docker', 'nodes that Docker disconnects and connects again', (laptop) => {
  const docker = (...args: string[]) => laptop.engine.run(args)
  const kubectl = (...args: string[]) => laptop.user.must('kubectl', args, { timeoutMs: 60_000 })
  const renewal = (node: string) => kubectl('get', 'lease', node, '--namespace=kube-node-lease', '--output=jsonpath={.spec.renewTime}')
  const network = 'quorate-default'

  async function expectWorkingCluster() {
    for (const node of ['cp-1', 'worker-1']) {
      const before = await vi.waitFor(() => renewal(node), soon)
      await vi.waitFor(async () => expect(await renewal(node)).not.toBe(before), soon)
    }
    // The pod is on the worker, and the DNS server that it asks needs the API.
    const request = ['exec', 'web', '--', 'timeout', '5', 'wget', '-qO-', 'web.default']
    await vi.waitFor(async () => expect(await kubectl(...request)).toBe('web\n'), soon)
  }

  it.each([
    ['compact nodes', ['--control-plane=compact']],
    ['nodes with fixed addresses and no outbound access', ['--offline']],
  ])('return in a lab of %s, also if another container has taken an address', async (_, flags) => {
    onTestFinished(async () => void (await laptop.user.quorate('delete')))
    await laptop.user.quorate('up', '--driver=docker', '--control-planes=1', '--workers=1', ...flags)
    await kubectl('run', 'web', `--image=${demoImage}`, '--expose', '--port=80')
    const nodes = [`${network}-worker-1`, `${network}-cp-1`]

    for (const node of nodes) await docker('network', 'disconnect', network, node)
    await docker('run', '--detach', '--name=other', `--network=${network}`, baseImage, 'sleep', '1200')
    onTestFinished(async () => void (await docker('rm', '--force', 'other')))
    for (const node of nodes) await docker('network', 'connect', network, node)

    await expectWorkingCluster()
    const route = await docker('exec', `${network}-worker-1`, 'ip', '-4', 'route', 'show', 'default')
    expect(route).toMatch(flags.includes('--offline') ? /^default via \S+\.2 dev \S+ *\n$/ : /^default via \S+\.1 dev /)
  })
})
