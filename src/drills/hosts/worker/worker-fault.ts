/** The parts that all faults of a worker share: the choice of the node, the test of whether it works, and its restoration. */
import { isReady } from '../../../api/conditions.js'
import { ignoreNotFound } from '../../../api/status.js'
import { nodeLeaseNamespace } from '../../../api/well-known.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Bench, Fault } from '../../drill.js'
import { until } from '../../judge.js'
import { restoreFiles } from '../host-files.js'

export const kubeletConfig = '/var/lib/kubelet/config.yaml'
export const kubeletKubeconfig = '/etc/kubernetes/kubelet.conf'
export const kubeletFlags = '/var/lib/kubelet/kubeadm-flags.env'
export const kubeletDropIns = '/etc/systemd/system/kubelet.service.d'
export const containerdConfig = '/etc/containerd/config.toml'
/** A service that cannot start makes `systemctl restart` fail. */
export const restart = (service: string): string => sh`systemctl daemon-reload; systemctl restart ${service} || true`

const lastRenewal = 'lastRenewal'
/** A kubelet renews its Lease every 10 s, and the Lease lasts 40 s. */
const leaseMs = 40_000

export const workerOf = ({ cluster }: Bench): string => cluster.workers[0] ?? ''

export interface WorkerFault {
  /** Changes the worker's files, and returns the script that makes the change take effect. */
  damage(bench: Bench, node: string): Promise<string>
  /** A script that reverts the changes that are not files. It can run more than once. */
  readonly cleanUp?: string
  /** Returns the symptoms that remain although the node works. */
  symptoms?(bench: Bench, node: string): Promise<readonly string[]>
}

export function workerFault({ damage, cleanUp = '', symptoms }: WorkerFault): Fault {
  return {
    isClusterWide: true,
    unfit: ({ workers }) => (workers.length === 0 ? 'it needs a worker node' : undefined),
    async inject(bench) {
      const node = workerOf(bench)
      await bench.cluster.node(node).shell(await damage(bench, node))
      bench.notes.set(lastRenewal, (await renewedAt(bench, node)) ?? '')
    },
    faults: async (bench) => [...(await nodeSymptoms(bench, workerOf(bench))), ...((await symptoms?.(bench, workerOf(bench))) ?? [])],
    async undo(bench) {
      const node = workerOf(bench)
      await bench.cluster.start(node)
      await bench.cluster.node(node).shell(`set +e\n${cleanUp}\ntrue`)
      await restoreFiles(bench)
      const services = 'systemctl daemon-reload; systemctl unmask $units; systemctl enable $units; systemctl restart $units'
      await bench.cluster.node(node).shell(`units='containerd kubelet'; ${services}`)
      await until(bench, `bring ${node} back`, async () => (await nodeSymptoms(bench, node)).length === 0)
    },
  }
}

async function renewedAt({ client }: Bench, node: string): Promise<string | undefined> {
  return (await ignoreNotFound(client.resource(resources.leases).get(nodeLeaseNamespace, node)))?.spec?.renewTime
}

/** Prints one line for each symptom. A kubelet that was started by hand, or that lets everyone in, does not count as repaired. */
const hostTest = `
crictl ps >/dev/null 2>&1 || echo 'cannot run containers'
for unit in containerd kubelet; do
  systemctl is-active -q $unit && systemctl is-enabled -q $unit || { echo 'would not work after a reboot'; break; }
done
[ "$(curl -sk --noproxy '*' -m 3 -o /dev/null -w '%{http_code}' https://127.0.0.1:10250/pods)" != 200 ] || echo 'lets anonymous clients list its pods'`

/** The Ready condition lags by almost a minute, so the Lease must also have been renewed since the fault began. */
export async function nodeSymptoms(bench: Bench, node: string): Promise<readonly string[]> {
  const { client, clock, cluster, notes } = bench
  const [found, renewed] = await Promise.all([ignoreNotFound(client.resource(resources.nodes).get('', node)), renewedAt(bench, node)])
  const isFresh = renewed !== undefined && renewed !== notes.get(lastRenewal) && clock.now() - Date.parse(renewed) < leaseMs
  if (!isReady(found) || !isFresh || !cluster.isOn(node)) return [`${node} is not reporting that it is ready`]
  const health = await client.raw({ method: 'GET', path: `/api/v1/nodes/${node}/proxy/healthz`, timeoutMs: 5_000 }).catch(() => undefined)
  const onHost = (await cluster.node(node).shell(hostTest)).split('\n').filter(Boolean)
  return [
    ...(health?.status === 200 ? [] : [`pods on ${node} have no logs and cannot run commands`]),
    ...onHost.map((line) => `${node} ${line}`),
  ]
}
