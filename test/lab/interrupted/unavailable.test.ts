/** Answers every API request of the commands on hosts with 503, before and after the server has applied it. No command may fail. */
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { packageDir } from '../../support/hosts/control-plane.js'
import type { Host } from '../../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../../support/hosts/hosts.js'

const missing = missingForHosts('etcd', 'kubectl', 'nft')
const timeoutMs = 300_000
const sibling = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

describe.skipIf(missing !== undefined)(
  `commands on hosts with a 503 at every request${missing ? ` (${missing})` : ''}`,
  {
    timeout: timeoutMs,
  },
  () => {
    let fabric: Fabric
    let first: Host
    let second: Host
    let joinWorker: string[]
    let joinControlPlane: string[]
    const failures: string[] = []

    beforeAll(async () => {
      fabric = await openFabric({ binds: [packageDir] })
      first = await fabric.addHost('one')
      second = await fabric.addHost('two')
      for (const host of [first, second]) {
        await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
        const proxy = host.spawn([process.execPath, sibling('unavailable-proxy.mjs')])
        createInterface(proxy.stdout).on('line', (line) => failures.push(line))
      }
    }, timeoutMs)
    afterAll(() => fabric?.close(), timeoutMs)

    const kubectl = (...args: string[]): Promise<string> =>
      first.must(['kubectl', '--kubeconfig=/etc/kubernetes/super-admin.conf', ...args])
    const untilReady = (host: Host): Promise<string> =>
      vi.waitFor(() => kubectl('wait', '--for=condition=Ready', `node/${host.name}`), { timeout: 120_000, interval: 1_000 })

    /** Runs a command, and checks that the requests that failed in both ways include the expected ones. Returns its output. */
    async function survive(host: Host, args: readonly string[], ...expected: RegExp[]): Promise<string> {
      failures.length = 0
      const node = [process.execPath, '--require', sibling('unavailable-preload.cjs')]
      const output = await host.must([...node, `${packageDir}/bin/quorate.js`, ...args], { timeoutMs })
      const requests = [...new Set(failures.flatMap((line) => /^after (.*)/.exec(line)?.[1] ?? []))]
      console.log(`${host.name}: ${args[0]}: ${requests.length} distinct requests, ${failures.length} times 503`)
      for (const pattern of expected) expect(requests).toContainEqual(expect.stringMatching(pattern))
      // A warning would show a step that was given up.
      expect(output).not.toContain('the store cannot be reached')
      return output
    }

    it('creates a cluster', async () => {
      const init = ['init', '--upload-certs', '--pod-network-cidr=10.244.0.0/16', `--control-plane-endpoint=${first.ip}:7443`]
      const output = await survive(first, init, /GET \/readyz/, /PATCH .*nodes\/one/, /POST .* kubeadm-certs/, /POST .*services kube-dns/)
      ;[joinControlPlane = [], joinWorker = []] = [...output.matchAll(/quorate (join .+)/g)].map(([, text = '']) => text.split(' '))
      await untilReady(first)
    })

    it('creates, lists and deletes a token', async () => {
      const token = 'abcdef.0123456789abcdef'
      await survive(first, ['token', 'create', token, '--print-join-command'], /POST .*secrets/, /cluster-info/)
      expect(await survive(first, ['token', 'list'], /GET .*secrets/)).toContain(token)
      await survive(first, ['token', 'delete', token], /DELETE/)
      expect(await kubectl('get', 'secrets', '-n', 'kube-system')).not.toContain('abcdef')
    })

    it('joins a worker', async () => {
      await survive(second, joinWorker, /cluster-info/, /POST .*certificatesigningrequests/, /GET .*certificatesigningrequests/)
      await untilReady(second)
    })

    it('upgrades the control plane and the worker', async () => {
      await survive(first, ['upgrade', 'plan'], /GET .*nodes/)
      expect(await survive(first, ['upgrade', 'apply', '--yes'], /POST .* kubeadm-config/, /PUT .*kubelet-config/)).toContain('SUCCESS')
      expect(await survive(second, ['upgrade', 'node'], /GET \/version/)).toContain('SUCCESS')
    })

    it('joins and upgrades a control plane node', async () => {
      await survive(second, ['reset', '--force'])
      await kubectl('delete', 'node', second.name)
      await survive(second, joinControlPlane, /kubeadm-certs/, /component%3Detcd/, /PATCH .*nodes\/two/)
      await untilReady(second)
      expect(await survive(second, ['upgrade', 'node'], /kubeadm-config/)).toContain('SUCCESS')
    })

    it('removes that node, and leaves no key on it', async () => {
      expect(await survive(second, ['reset', '--force'])).toContain('etcd data will be deleted. A copy remains on one.')
      expect((await second.exec(['find', '/etc/kubernetes', '/var/lib/etcd', '-name', '*.key', '-o', '-name', 'db'])).stdout).toBe('')
      await survive(first, ['etcd', 'member', 'remove', second.name, '--delete-node'], /DELETE .*nodes\/two/)
    })
  },
)
