/** A compact lab in Docker, which grows from one node to three control plane nodes and a worker. The tests run in order. */
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import type { ClusterStatus } from '../../../src/local/status/status.js'
import { compactControlSocket } from '../../../src/manifests/host-paths.js'
import { demoImage } from '../../../src/manifests/images.js'
import { describeLaptop, engineObjects, expectE2e, soon } from '../../support/engine/as-user.js'
import { baseImage } from '../../support/engine/base-image.js'
import { toleratesOneNode } from '../../support/tolerance.js'

describeLaptop('docker', 'a compact lab in Docker', (laptop) => {
  const quorate = (...args: string[]) => laptop.user.quorate(...args)
  const kubectl = (...args: string[]) => laptop.user.must('kubectl', args, { timeoutMs: 60_000 })
  const status = async (): Promise<ClusterStatus> => JSON.parse((await laptop.user.run('quorate', ['status', '-o', 'json'])).stdout)
  const untilServiceAnswers = () =>
    vi.waitFor(async () => expect(await kubectl('exec', 'web', '--', 'timeout', '5', 'wget', '-qO-', 'web.default')).toBe('web\n'), soon)

  beforeAll(async () => {
    await quorate('up', '--driver=docker', '--control-plane=compact', '--control-planes=1', '--workers=0')
  })

  it('runs an ordinary pod on its only node, and shows the logs of system pods', async () => {
    await kubectl('run', 'web', `--image=${demoImage}`, '--expose', '--port=80')
    await untilServiceAnswers()
    expect(await kubectl('logs', '--namespace=kube-system', 'kube-apiserver-cp-1')).toContain('Serving securely')
  })

  it("lets its components call the API server within the kubelet's process", async () => {
    // The virtual IP's checks use the network on purpose. Each component would add a connection of its own.
    const connections = await quorate('ssh', 'cp-1', '--', 'ss', '-Htn', 'dst', '198.19.0.0/17', 'dport', '6443')
    expect(connections.split('\n').filter(Boolean).length).toBeLessThan(4)
  })

  it('is one container until a Service needs the gateway', async () => {
    const containers = () => laptop.engine.run(['ps', '--all', '--format={{.Names}}'])
    expect(await containers()).toBe('quorate-default-cp-1\n')
    const address = await laptop.engine.run(['port', 'quorate-default-cp-1', '6443'])
    expect(await kubectl('config', 'view', '--minify')).toContain(`server: https://${address}`)
    await kubectl('expose', 'pod', 'web', '--name=public', '--type=LoadBalancer', '--port=8080', '--target-port=80')
    const url = (await quorate('service', 'public')).match(/http\S+/)[0]
    await expect.poll(async () => (await fetch(url, { signal: AbortSignal.timeout(30_000) })).text(), soon).toBe('web\n')
    expect(await containers()).toContain('quorate-default-gateway')
  })

  it("serves a NodePort on the node's 127.0.0.1, and a LoadBalancer to a pod that is older than it", async () => {
    const field = (name: string, path: string) => kubectl('get', 'service', name, `--output=jsonpath={${path}}`)
    const nodePort = await field('public', '.spec.ports[0].nodePort')
    expect(await quorate('ssh', 'cp-1', '--', 'curl', '-sS', '-m', '30', `127.0.0.1:${nodePort}`)).toBe('web\n')
    await kubectl('run', 'shop', `--image=${demoImage}`)
    await kubectl('expose', 'pod', 'shop', '--type=LoadBalancer', '--port=80')
    const fromWeb = (host: string) => kubectl('exec', 'web', '--', 'timeout', '5', 'wget', '-qO-', host)
    await vi.waitFor(async () => expect(await fromWeb(await field('shop', '.status.loadBalancer.ingress[0].ip'))).toBe('shop\n'), soon)
    expect(await fromWeb('127.0.0.1')).toBe('web\n')
    await kubectl('delete', 'pod,service', 'shop', '--wait=false')
  })

  it('follows a change of the address that the engine assigns', async () => {
    const inspect = ['inspect', '--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}', 'quorate-default-cp-1']
    const before = await laptop.engine.run(inspect)
    await quorate('down')
    await laptop.engine.run(['run', '--detach', '--name=other', '--network=quorate-default', baseImage, 'sleep', '600'])
    onTestFinished(async () => void (await laptop.engine.run(['rm', '--force', 'other'])))
    await quorate('up')
    const address = (await laptop.engine.run(inspect)).trim()
    expect(address).not.toBe(before.trim())
    expect((await kubectl('get', 'node', 'cp-1', '--output=wide')).split(/\s+/)).toContain(address)
    expect(await quorate('ssh', 'cp-1', '--', 'kubectl', `--server=https://${address}:6443`, 'get', '--raw=/livez')).toContain('ok')
    await untilServiceAnswers()
  })

  it('passes `quorate e2e`', () => expectE2e(laptop))

  it('rejects a drill that needs separate components, and another --control-plane', async () => {
    await expect(quorate('drill', 'start', 'sorting')).rejects.toThrow('it needs nodes with separate components')
    await expect(quorate('up', '--control-plane=pods')).rejects.toThrow('--control-plane is compact, not pods')
  })

  it('reports that the components stop with the kubelet', async () => {
    expect(await quorate('stop', 'kubelet/cp-1')).toContain('other components')
    expect((await status()).components.map(({ state }) => state)).toEqual(Array(4).fill('Stopped'))
    await quorate('start', 'kubelet/cp-1')
    await untilServiceAnswers()
  })

  it('restarts its kubelet if a `down` is interrupted after its first step', async () => {
    const request = `require('node:net').connect('${compactControlSocket}').on('data', () => process.exit()).write('{"op":"prepare-shutdown"}\\n')`
    await quorate('ssh', 'cp-1', '--', 'node', '--eval', request)
    await expect(kubectl('get', '--raw=/livez', '--request-timeout=2s')).rejects.toThrow()
    await untilServiceAnswers()
  })

  it.each([{ hard: false }, { hard: true }])('returns with DNS and Services after a restart of the engine: %j', async (how) => {
    await laptop.engine.restart(how)
    await untilServiceAnswers()
  })

  it('restores removed containers from the volume', async () => {
    await laptop.engine.run(['rm', '--force', 'quorate-default-cp-1', 'quorate-default-gateway'])
    expect(await quorate('up')).toContain('Restoring the removed container of cp-1')
    await untilServiceAnswers()
  })

  it('grows to three control plane nodes, and survives the loss of the first', async () => {
    await quorate('node', 'add')
    await quorate('node', 'add', '--control-plane', '--count=2')
    await vi.waitFor(async () => expect(await status()).toMatchObject({ state: 'Running', tolerance: toleratesOneNode }), soon)
    await quorate('kill', 'cp-1')
    await vi.waitFor(() => kubectl('label', 'namespace', 'default', 'written=yes', '--overwrite', '--request-timeout=5s'), soon)
    await kubectl('cordon', 'cp-1')
    await kubectl('create', 'deployment', 'later', `--image=${demoImage}`)
    await vi.waitFor(() => kubectl('rollout', 'status', 'deployment/later', '--timeout=30s'), soon)
  })

  it('keeps its quorum when it returns after a prune, in a network with another subnet', async () => {
    const range = await laptop.engine.run(['network', 'inspect', '--format={{(index .IPAM.Config 0).Subnet}}', 'quorate-default'])
    await quorate('down')
    await laptop.engine.run(['network', 'prune', '--force'])
    await laptop.engine.run(['network', 'create', `--subnet=${range.trim()}`, 'other'])
    onTestFinished(async () => void (await laptop.engine.run(['network', 'rm', 'other'])))
    await quorate('up')
    await vi.waitFor(async () => expect(await status()).toMatchObject({ state: 'Running', tolerance: toleratesOneNode }), soon)
  })

  it('is deleted completely', async () => {
    await quorate('delete')
    expect(await engineObjects(laptop)).toEqual([])
  })
})
