/** Compares the usage that nodes report with the kernel's figures, and checks that they act on it. */
import assert from 'node:assert/strict'
import { stepsOf } from '../../stock/guide.js'
import { Api } from '../api.js'
import { cgroupsOf } from '../cgroups.js'
import type { Guest } from '../guest.js'
import { eventually } from '../waiting.js'

interface Stalls {
  readonly psi: { readonly some: { readonly total: number } }
}

interface Usage {
  readonly cpu: Stalls & { readonly usageCoreNanoSeconds: number }
  readonly memory: Stalls & { readonly workingSetBytes: number; readonly availableBytes: number }
  readonly io: Stalls
}

interface Summary {
  readonly node: Usage
  readonly pods: readonly (Usage & { readonly podRef: { readonly name: string }; readonly containers: readonly Usage[] })[]
}

function summaryOf(api: Api, guest: Guest): Promise<Summary> {
  return api.get(`/api/v1/nodes/${guest.name}/proxy/stats/summary`)
}

export async function checkMetrics(controlPlane: Guest, worker: Guest): Promise<void> {
  const api = await Api.connect(controlPlane)
  const [step] = stepsOf('hosts/operating.md', 'Adding metrics')
  const manifests = await worker.shell(step?.script.replace('| kubectl apply -f -', '') ?? '')
  await api.kubectl(['create', '--validate=false', '-f', '-'], manifests)
  await Promise.all([assertSummary(api, controlPlane, 'client'), assertSummary(api, worker, 'web')])
  await eventually(async () => {
    assert.match(await api.kubectl(['top', 'nodes', '--no-headers']), /^(\S+ +[1-9]\d*m +\d+% +[1-9]\d*Mi +\d+% *\n){2}$/)
    assert.match(await api.kubectl(['top', 'pods', '--no-headers']), /^client +\d+m +\d+Mi *\nweb +\d+m +\d+Mi *\n$/)
  })
}

/** A reported counter must be between an earlier and a later reading of the kernel's. */
async function assertSummary(api: Api, guest: Guest, name: string): Promise<void> {
  const { container, pod } = await cgroupsOf(guest, await api.pod(name))
  const files = ['/sys/fs/cgroup', pod, container].map((cgroup) => `${cgroup}/{cpu.stat,{cpu,memory,io}.pressure}`)
  const read = async () => (await guest.shell(`grep -hoP '^(usage_usec |some .*total=)\\K\\d+' ${files.join(' ')}`)).trim().split('\n')
  const earlier = await read()
  await eventually(async () => {
    const { node, pods } = await summaryOf(api, guest)
    const later = await read()
    const podUsage = pods.find(({ podRef }) => podRef.name === name)
    const reported = [node, podUsage, podUsage?.containers[0]].flatMap((usage) => {
      assert(usage && usage.memory.workingSetBytes > 0, `${guest.name} reports no memory usage: ${JSON.stringify(usage)}`)
      return [usage.cpu.usageCoreNanoSeconds / 1000, ...[usage.cpu, usage.memory, usage.io].map(({ psi }) => psi.some.total)]
    })
    const isBetween = (value: number, at: number) => Number(earlier[at]) <= value && value <= Number(later[at])
    assert(reported.every(isBetween), JSON.stringify({ earlier, reported, later }))
  })
}

export async function checkEviction(controlPlane: Guest, worker: Guest): Promise<void> {
  const api = await Api.connect(controlPlane)
  await Promise.all([assertEviction(api, controlPlane, 'client'), assertEviction(api, worker, 'web')])
}

/** Raises the threshold, because the kernel would swap the node's services out before the default one is reached. */
async function assertEviction(api: Api, guest: Guest, bystander: string): Promise<void> {
  const threshold = (await summaryOf(api, guest)).node.memory.availableBytes - 300 * 2 ** 20
  await guest.shell(
    `echo 'KUBELET_EXTRA_ARGS=--eviction-hard=memory.available<${threshold}' > /etc/default/kubelet; systemctl restart kubelet`,
  )
  await eventually(() => summaryOf(api, guest))
  const name = `greedy-${guest.name}`
  await api.createPod(name, guest.name, { command: ['sh', '-c', 'dd if=/dev/zero bs=600M count=1 | sleep inf'] })
  const { status } = await api.untilPod(name, (pod) => pod.status?.phase === 'Failed')
  assert.match(`${status?.reason}: ${status?.message}`, /^Evicted: The node was low on resource: memory/)
  assert.equal((await api.pod(bystander)).status?.phase, 'Running')
}
