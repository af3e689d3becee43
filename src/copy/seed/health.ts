/** Scripts a copied pod so that its containers stay as healthy or as broken as they are. A pod that replaces it starts healthy. */
import type { ContainerStatus, Pod } from '../../api/types/core-v1.js'
import { simulationPrefix } from '../../api/well-known.js'
import { isSidecar, restartsAfter } from '../../kubelet/pods/containers.js'
import { runsToCompletion } from '../../kubelet/runtimes/sim/script.js'
import { annotated } from './inferred.js'

type Script = Record<string, string>

/** This duration is a hundred years. */
const never = '876000h'
const pullFailures = new Set(['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'ImageInspectError', 'RegistryUnavailable'])
/** The maximum length of an annotation's name after its prefix. */
const nameLengthMax = 63

export function withHealthScript(pod: Pod): Pod {
  const { initContainers = [], containers = [] } = pod.spec ?? {}
  const statuses = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])]
  const annotations: Script = {}
  for (const container of [...initContainers, ...containers]) {
    const isInit = initContainers.includes(container)
    const status = statuses.find(({ name }) => name === container.name)
    const exitCode = status?.state?.terminated?.exitCode
    if (exitCode !== undefined && !restartsAfter(pod, container, exitCode, isInit)) continue
    for (const [key, value] of Object.entries(scriptFor(status, isInit ? !isSidecar(container) : runsToCompletion(pod)))) {
      const name = `${container.name}.${key}`
      annotations[simulationPrefix + (name.length > nameLengthMax ? key : name)] = value
    }
  }
  return Object.keys(annotations).length > 0 ? annotated(pod, annotations) : pod
}

function scriptFor(status: ContainerStatus | undefined, wouldFinish: boolean): Script {
  const { running, waiting, terminated } = status?.state ?? {}
  if (running) return { ...(wouldFinish ? { 'exit-after': never } : {}), ...(status?.ready ? {} : { 'ready-after': never }) }
  if (pullFailures.has(waiting?.reason ?? '')) return { 'image-pull-error': waiting?.message ?? '' }
  if (!terminated && waiting?.reason !== 'CrashLoopBackOff') return { 'start-delay': never }
  const { exitCode = 1, reason } = terminated ?? status?.lastState?.terminated ?? {}
  // Windows reports exit codes that the annotation does not accept.
  const code = exitCode >= 0 && exitCode <= 255 ? exitCode : 1
  return { 'ready-after': never, ...(reason === 'OOMKilled' ? { oom: 'true' } : { 'exit-code': String(code) }) }
}
