/**
 * Restarts the components that have read a renewed kubeconfig: the controller manager, the scheduler, the virtual IP, and any other static
 * pod that mounts one. etcd and the API server reload their certificates, and are never restarted.
 */
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { Clock } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { pollUntil, retry } from '../../../base/poll.js'
import { CriClient } from '../../../kubelet/runtimes/cri/api/client.js'
import { containerState, type CriContainer } from '../../../kubelet/runtimes/cri/api/types.js'
import { label } from '../../../kubelet/runtimes/cri/names.js'
import { kubeconfigPath } from '../../kubeconfigs/kubeconfigs.js'
import { socketPath } from '../../machine/cri-socket.js'
import type { InstalledNode } from '../../machine/installed.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { waitForComponent } from '../../machine/wait-for-component.js'
import { manifestDirectory } from '../../manifests/manifests.js'
import { componentUnits } from '../../service/component-units.js'
import { runSystemctl } from '../../service/systemd.js'
import { renewedKubeconfigs } from '../expiration.js'

const reloading = ['kube-apiserver', 'etcd']
const graceSeconds = 5
const patience = { timeoutMs: 60_000, intervalMs: 250 }

/** Returns the static pods that mount a kubeconfig that the timer renews. */
export function kubeconfigReaders(files: NodeFiles): Pod[] {
  const paths = renewedKubeconfigs.map(kubeconfigPath)
  return files
    .list(manifestDirectory)
    .filter((name) => !name.startsWith('.'))
    .flatMap((name) => readPod(files, `${manifestDirectory}/${name}`) ?? [])
    .filter(({ metadata }) => !reloading.includes(metadata.name ?? ''))
    .filter(({ spec }) => spec?.volumes?.some(({ hostPath }) => paths.includes(hostPath?.path ?? '')))
}

/** The kubelet runs no pod for a file that it cannot parse. */
function readPod(files: NodeFiles, path: string): Pod | undefined {
  try {
    const pod = parseYamlFile(files.read(path) ?? '', path) as Pod | null
    return pod?.metadata ? pod : undefined
  } catch {
    return undefined
  }
}

/** Stops the components' containers, which the kubelet then starts again. */
export async function restartKubeconfigReaders(files: NodeFiles, node: InstalledNode, clock: Clock): Promise<void> {
  for (const unit of componentUnits(files))
    if (unit === 'kube-controller-manager' || unit === 'kube-scheduler') await runSystemctl(unit, ['restart', unit])
  await forEachReader(files, node, clock, (runtime, pod) =>
    // At boot, the runtime may still be starting, or be starting one of these containers.
    retry({ clock, ...patience }, async () => {
      for (const { id, state } of await containersOf(runtime, pod, node)) {
        if (state !== containerState.exited) await runtime.stopContainer(id, graceSeconds)
        // The kubelet would count an exited container as a crash, and delay its next start.
        await runtime.removeContainer(id)
      }
    }),
  )
}

/** Throws QuorateError ComponentDown unless the static pods run and pass their liveness probes. */
export function waitForKubeconfigReaders(files: NodeFiles, node: InstalledNode, clock: Clock): Promise<void> {
  return forEachReader(files, node, clock, async (runtime, pod) => {
    const isRunning = async (): Promise<boolean> =>
      (await containersOf(runtime, pod, node)).some(({ state }) => state === containerState.running)
    if (!(await pollUntil({ clock, ...patience }, isRunning)))
      throw new QuorateError('ComponentDown', `the kubelet did not start the pod ${pod.metadata.name} again`)
    for (const container of pod.spec?.containers ?? [])
      await waitForComponent({ container, probe: container.livenessProbe, timeout: '1m0s', clock })
  })
}

/** A failure for one pod does not end the work on the others. */
async function forEachReader(
  files: NodeFiles,
  { criSocket }: InstalledNode,
  clock: Clock,
  act: (runtime: CriClient, pod: Pod) => Promise<void>,
): Promise<void> {
  const runtime = new CriClient({ clock, runtimeSocket: socketPath(criSocket) })
  try {
    const results = await Promise.allSettled(kubeconfigReaders(files).map((pod) => act(runtime, pod)))
    for (const result of results) if (result.status === 'rejected') throw result.reason
  } finally {
    runtime.close()
  }
}

async function containersOf(runtime: CriClient, { metadata }: Pod, node: InstalledNode): Promise<CriContainer[]> {
  const { name, namespace = 'default' } = metadata
  return (await runtime.listContainers()).filter(
    ({ labels = {} }) => labels[label.podName] === `${name}-${node.name}` && labels[label.podNamespace] === namespace,
  )
}
