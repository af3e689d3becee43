/** Tests a cluster created over SSH that needs no external load balancer. It has a virtual IP, and a load balancer on every node. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { packageDir, quorate } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'

const missing = missingForHosts('etcd', 'nft', 'kubectl', 'sshd', 'ssh-keygen')
const address = '10.89.0.100'
const patient = { timeout: 30_000, interval: 200 }

describe.skipIf(missing !== undefined)(`the built-in API endpoint${missing ? ` (${missing})` : ''}`, () => {
  let fabric: Fabric
  let hosts: Host[]
  const dir = mkdtempSync(join(tmpdir(), 'quorate-ssh-'))

  /** Adds a host that has Quorate installed and accepts the administrator's SSH key. */
  const addHost = async (name: string) => {
    const host = await fabric.addHost(name)
    await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
    host.write('/usr/local/bin/quorate', `#!/bin/sh\nexec ${quorate().join(' ')} "$@"\n`)
    host.write('/root/.ssh/authorized_keys', readFileSync(join(dir, 'key.pub')))
    await host.must(['sh', '-c', 'chmod 755 /usr/local/bin/quorate; chmod 700 /root /root/.ssh; mkdir -p /run/sshd'])
    await host.must(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', '/etc/ssh/ssh_host_ed25519_key'])
    await host.service({ name: 'sshd', argv: ['/usr/sbin/sshd', '-D', '-e'] }).start()
    return host
  }
  const hostsFile = () => {
    const entries = hosts.map(({ name, ip }) => `{ name: ${name}, address: ${ip} }`)
    return `apiVersion: quorate.dev/v1alpha1
kind: Hosts
ssh: { identityFile: ${dir}/key, options: { StrictHostKeyChecking: 'no', UserKnownHostsFile: /dev/null, LogLevel: ERROR } }
controlPlanes: [${entries.slice(0, 3).join(', ')}]
workers: [${entries.slice(3).join(', ')}]
---
apiVersion: quorate.dev/v1alpha1
kind: EndpointConfiguration
virtualIP: ${address}
nodeLoadBalancer: true
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
skipPhases: [addon]
`
  }
  const install = async (documents = '') => {
    writeFileSync(join(dir, 'hosts.yaml'), hostsFile() + documents)
    const words = quorate('provider', 'ssh', join(dir, 'hosts.yaml'), `--kubeconfig=${dir}/kubeconfig`)
    const { code, stdout, stderr } = await fabric.exec(words, { timeoutMs: 200_000 })
    expect(code, `${stdout}\n${stderr}`).toBe(0)
    return stdout
  }

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    await fabric.must(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', join(dir, 'key')])
    hosts = await Promise.all(['cp-1', 'cp-2', 'cp-3', 'worker-1'].map(addHost))
  }, 60_000)
  afterAll(async () => {
    await fabric?.close()
    rmSync(dir, { recursive: true })
  })

  const kubectl = (host: Host, ...args: string[]) => host.must(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', ...args])
  /** Returns the hosts that hold the virtual IP. */
  const holders = async () => {
    const running = hosts.filter((host) => host.running)
    const links = await Promise.all(running.map((host) => host.must(['ip', '-o', '-4', 'address'])))
    return running.filter((_, at) => links[at]?.includes(`${address}/32`)).map(({ name }) => name)
  }
  /** Returns the end of the relevant logs, for a failure message. */
  const logTail = async (host: Host) => {
    const logs = '/var/log/pods/kube-system_quorate-*/*/*.log /var/log/pods/kube-system_kube-apiserver-*/*/*.log /var/log/kubelet.log'
    return `${host.name}:\n${(await host.exec(['sh', '-c', `tail -qn 12 ${logs} | cut -c1-300`])).stdout}`
  }
  const serverOf = async (host: Host) => /server: (\S+)/.exec(await host.must(['cat', '/etc/kubernetes/kubelet.conf']))?.[1]

  it('is created by init and used by the nodes that join', { timeout: 300_000 }, async () => {
    const [first] = hosts as [Host]
    expect(await install()).toContain(`The API server is reachable at https://${address}:6443`)
    for (const host of hosts) expect(await serverOf(host), host.name).toBe('https://127.0.0.1:6444')
    await vi.waitFor(async () => expect(await holders()).toEqual([expect.stringMatching(/^cp-/)]), patient)
    expect((await kubectl(first, 'get', 'nodes', '-o', 'name')).trim().split('\n')).toHaveLength(4)
    expect(readFileSync(join(dir, 'kubeconfig'), 'utf8')).toContain(`server: https://${address}:6443`)
    // A second run finds nothing to do.
    expect(await install()).not.toContain('[preflight]')
    const changed = '---\n{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, maxPods: 50}'
    await expect(install(changed)).rejects.toThrow('differ in their KubeletConfiguration')
  })

  it('knows every API server on every node', { timeout: 60_000 }, async () => {
    const [, , , worker] = hosts as [Host, Host, Host, Host]
    const known = () => (JSON.parse(worker.read('/var/lib/quorate/api-servers.json')) as { host: string }[]).map(({ host }) => host)
    const words = await Promise.all(hosts.map(logTail))
    await vi.waitFor(() => expect(known(), words.join('\n')).toEqual(hosts.slice(0, 3).map(({ ip }) => ip)), patient)
  })

  const otherHolder = (earlier: Host) =>
    vi.waitFor(async () => {
      const found = await holders()
      expect(found).toHaveLength(1)
      expect(found).not.toContain(earlier.name)
    }, patient)

  it('leaves a holder that no longer receives from its peers, although the Lease cannot be written', { timeout: 120_000 }, async () => {
    const [first, , , worker] = hosts as [Host, Host, Host, Host]
    await kubectl(first, 'delete', 'rolebinding', '-n', 'kube-system', 'quorate:virtual-ip')
    const [holderName] = await holders()
    const holder = hosts.find(({ name }) => name === holderName) as Host
    const peers = hosts.slice(0, 3).filter((host) => host !== holder)
    const rule = `ip saddr { ${peers.map(({ ip }) => ip).join(', ')} } drop`
    await holder.must(['nft', `table ip deaf { chain input { type filter hook input priority 0; ${rule}; }; }`])
    await otherHolder(holder)
    await vi.waitFor(() => worker.must(['curl', '-skf', '-m', '2', `https://${address}:6443/readyz`]), patient)
    await holder.must(['nft', 'delete table ip deaf'])
    for (const server of [holder.ip, address])
      await vi.waitFor(() => holder.must(['curl', '-skf', '-m', '2', `https://${server}:6443/readyz`]), patient)
  })

  it('fails over to another control plane node when its holder loses power', { timeout: 120_000 }, async () => {
    const [, , , worker] = hosts as [Host, Host, Host, Host]
    const [holderName] = await holders()
    const holder = hosts.find(({ name }) => name === holderName) as Host
    const others = hosts.filter((host) => host !== holder)
    const client = ['curl', '-sk', '-m', '1', '-o', '/dev/null', '-w', '%{http_code}', `https://${address}:6443/readyz`]
    expect((await worker.exec(client)).stdout).toBe('200')
    await holder.powerCut()
    const startedAtMs = Date.now()
    while ((await worker.exec(client)).stdout !== '200') {
      if (Date.now() - startedAtMs > patient.timeout) throw new Error((await Promise.all(others.map(logTail))).join('\n'))
      await sleep(50)
    }
    console.log(`clients waited ${Date.now() - startedAtMs} ms`)
    await otherHolder(holder)
    // The worker's own load balancer does not depend on the virtual IP.
    await kubectl(others[0] as Host, 'wait', '--for=condition=Ready', 'node/worker-1', '--timeout=5s').catch(() => undefined)
    const local = client.map((word) => word.replace(`${address}:6443`, '127.0.0.1:6444'))
    expect((await worker.exec(local)).stdout).toBe('200')
  })
})
