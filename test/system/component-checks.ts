/** Checks that the components of a systemd host from `quorate init` behave as under kubeadm. The checks share one host to save time. */
import { expect, vi } from 'vitest'
import type { Pod } from '../../src/api/types/core-v1.js'
import { quorate } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'

const soon = { timeout: 90_000, interval: 250 }
/** The kernel keeps 15 characters of a process name. */
const names = ['etcd', 'kube-apiserver', 'kube-controller', 'kube-scheduler', 'kube-proxy', 'network', 'coredns']
const schedulerManifest = '/etc/kubernetes/manifests/kube-scheduler.yaml'

export async function checkComponents(host: Host): Promise<void> {
  await kubectl(host, 'rollout', 'status', 'deployment/coredns', '--timeout=90s')
  await haveNamesAndLimits(host)
  await outliveTheKubelet(host)
  await followTheirManifests(host)
  await restartInAnUpgrade(host)
}

function kubectl(host: Host, ...args: string[]): Promise<string> {
  return host.must(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', '-n', 'kube-system', ...args], { timeoutMs: 100_000 })
}

async function pidsOf(host: Host, name: string): Promise<string[]> {
  return (await host.exec(['pgrep', '-x', name])).stdout.split('\n').filter(Boolean)
}

async function procFile(host: Host, name: string, file: string): Promise<string> {
  const [pid] = await pidsOf(host, name)
  return host.must(['cat', `/proc/${pid}/${file}`])
}

async function haveNamesAndLimits(host: Host): Promise<void> {
  await vi.waitFor(async () => expect(await host.must(['ss', '-plant'])).toMatch(/:10256 .*"kube-proxy"/), soon)
  expect(await procFile(host, 'kube-apiserver', 'cmdline')).toContain('--etcd-servers=')
  const mayLower = (await host.exec(['sh', '-c', 'echo -999 > /proc/self/oom_score_adj'])).code === 0
  expect(await procFile(host, 'kubelet', 'oom_score_adj')).toBe(mayLower ? '-999\n' : await host.must(['cat', '/proc/1/oom_score_adj']))
  // With this setting, which a host without CAP_SYS_RESOURCE needs, no container gets a lower score than containerd.
  const restricts = (await host.must(['cat', '/etc/containerd/config.toml'])).includes('restrict_oom_score_adj = true')
  const floor = restricts ? Number(await procFile(host, 'containerd', 'oom_score_adj')) : -1000
  for (const name of ['etcd', 'kube-apiserver', 'kube-proxy'])
    expect(Number(await procFile(host, name, 'oom_score_adj')), name).toBe(Math.max(-997, floor))
  expect(Number(await procFile(host, 'coredns', 'oom_score_adj'))).toBeGreaterThan(900)
  // CoreDNS has only NET_BIND_SERVICE, and none of the host's credentials.
  expect(await procFile(host, 'coredns', 'status')).toMatch(/CapEff:\s*0+400\n[\s\S]*NoNewPrivs:\s*1/)
  const inCoreDns = 'test ! -e /etc/kubernetes && test ! -e /usr/local/etc && ! (echo > /quorate/dist/written) 2>&1'
  expect(await kubectl(host, 'exec', 'deployment/coredns', '--', 'sh', '-c', inCoreDns)).toContain('Read-only file system')
}

async function outliveTheKubelet(host: Host): Promise<void> {
  const processes = () => Promise.all(names.map((name) => pidsOf(host, name)))
  const containers = async () => {
    const { items } = JSON.parse(await kubectl(host, 'get', 'pods', '-o', 'json')) as { items: Pod[] }
    const statuses = items.flatMap(({ status }) => status?.containerStatuses ?? [])
    return statuses.map(({ name, image, containerID, restartCount }) => ({ name, image, containerID, restartCount }))
  }
  const before = await vi.waitFor(async () => {
    const found = await containers()
    expect(found.filter(({ containerID, image }) => containerID?.startsWith('containerd://') && image.startsWith('quorate/'))).toHaveLength(
      8,
    )
    return found
  }, soon)
  const pids = await processes()
  expect(pids.map((each) => each.length)).toEqual([1, 1, 1, 1, 1, 1, 2])

  await host.must(['systemctl', 'stop', 'kubelet'])
  expect(await pidsOf(host, 'kubelet')).toEqual([])
  await kubectl(host, 'create', 'configmap', 'without-kubelet')
  await host.must(['systemctl', 'start', 'kubelet'])
  const serves = () => vi.waitFor(() => kubectl(host, 'logs', `etcd-${host.name}`, '--tail=1'), soon)
  await serves()
  // This kills every process in the unit's cgroup, whatever its KillMode is.
  await host.must(['systemctl', 'kill', '--signal=KILL', 'kubelet'])
  await host.must(['systemctl', 'restart', 'kubelet'])
  await serves()
  expect(await processes()).toEqual(pids)
  expect(await containers()).toEqual(before)
}

async function followTheirManifests(host: Host): Promise<void> {
  const manifest = await host.must(['cat', schedulerManifest])
  const write = (text: string) => host.must(['sh', '-c', 'cat > /root/edited && mv /root/edited "$0"', schedulerManifest], { stdin: text })
  const wrong = manifest.replace('path: /etc/kubernetes/scheduler.conf', 'path: /etc/kubernetes/misspelled.conf')
  const listener = async () => /:10259 .*"([\w-]+)"/.exec(await host.must(['ss', '-plnt']))?.[1]

  // The kubelet must also end the previous pod of a manifest that changed while it was down.
  await host.must(['systemctl', 'stop', 'kubelet'])
  await write(wrong)
  await host.must(['systemctl', 'start', 'kubelet'])
  await vi.waitFor(async () => {
    expect(await kubectl(host, 'logs', `kube-scheduler-${host.name}`)).toMatch(/^quorate: .*scheduler\.conf/m)
    const status = await kubectl(host, 'get', 'pod', `kube-scheduler-${host.name}`, '-o', 'jsonpath={..terminated.message}')
    expect(status).toContain('scheduler.conf')
  }, soon)
  expect(await listener()).toBeUndefined()

  // A manifest from an earlier release has no annotations, and its mounts never mattered.
  await write(wrong.replace(/ {2}annotations:\n( {4}.*\n)+/, ''))
  await vi.waitFor(async () => expect(await listener()).toBe('kubelet'), soon)

  await write(manifest)
  await vi.waitFor(async () => expect(await listener()).toBe('kube-scheduler'), soon)
}

/** The version stays the same, so no manifest or DaemonSet changes. */
async function restartInAnUpgrade(host: Host): Promise<void> {
  const processes = async () => (await Promise.all(names.map((name) => pidsOf(host, name)))).flat()
  const before = await processes()
  await host.must(quorate('upgrade', 'apply', '--yes', '--certificate-renewal=false'), { timeoutMs: 120_000 })
  expect((await processes()).filter((pid) => before.includes(pid))).toEqual([])
}
