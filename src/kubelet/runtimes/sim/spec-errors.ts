/**
 * Finds the failures that a pod's spec causes on every real node, whatever its images contain. The kubelet's own checks are shared with
 * the real runtimes. The others stand in for runc.
 */
import { quantityValue } from '../../../api/quantity.js'
import type { Container, Pod, Probe, ResourceFieldSelector } from '../../../api/types/core-v1.js'
import { messageOf } from '../../../base/errors.js'
import { podLimits } from '../../cgroups/limits.js'
import { containerOf } from '../../environment/environment.js'
import { findPort, portNotFound } from '../../pods/containers.js'
import { nonRootError } from '../../pods/non-root.js'
import { checkSubPaths } from '../../pods/sub-path.js'
import { RuntimeError } from '../../runtime.js'
import { usedVolumes } from '../../volumes/pod-volumes.js'
import { hostnameError } from './hostname.js'

/** runc needs a few MiB to start any process. The exact amount depends on the node, so only limits up to this one fail. */
const hopelessMemoryBytes = 2 * 2 ** 20
const outOfMemory = 'container init was OOM-killed (memory limit too low?)'

const isHopeless = (limitBytes: number): boolean => limitBytes > 0 && limitBytes <= hopelessMemoryBytes

/** Returns the error that keeps a pod from getting its sandbox. */
export function sandboxError(pod: Pod, clusterDomain: string): RuntimeError | undefined {
  for (const { volume } of usedVolumes(pod)) {
    const { name, downwardAPI, projected } = volume
    const sources = [downwardAPI, ...(projected?.sources ?? []).map((source) => source.downwardAPI)]
    const files = sources.flatMap((source) => source?.items ?? [])
    const why = unknownContainer(pod, files)
    if (why) return new RuntimeError('FailedMount', `MountVolume.SetUp failed for volume "${name}" : ${why}`)
  }
  const { memoryBytes = 0 } = podLimits(pod, { enforcesQuota: false, cpuPeriodUs: 0, processesMax: 0 })
  return (
    hostnameError(pod, clusterDomain) ?? (isHopeless(memoryBytes) ? new RuntimeError('FailedCreatePodSandBox', outOfMemory) : undefined)
  )
}

/** Throws the RuntimeError with which the kubelet rejects a container before it creates it. */
export function checkContainerConfig(pod: Pod, container: Container): void {
  const sources = (container.env ?? []).flatMap(({ valueFrom }) => valueFrom ?? [])
  const why = unknownContainer(pod, sources)
  if (why) throw new RuntimeError('CreateContainerConfigError', why)
  checkSubPaths(pod, container)
  const asRoot = nonRootError(pod, container, undefined)
  if (asRoot) throw asRoot
}

/** Returns the error for a Downward API reference to the resources of a container that the pod does not have. */
function unknownContainer(pod: Pod, sources: readonly { readonly resourceFieldRef?: ResourceFieldSelector }[]): string | undefined {
  try {
    for (const { resourceFieldRef } of sources) if (resourceFieldRef?.containerName) containerOf(pod, resourceFieldRef.containerName)
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}

/** Returns the reason why the process of a created container cannot start. */
export function processStartError({ resources, workingDir, command }: Container): string | undefined {
  if (isHopeless(quantityValue(resources?.limits?.memory))) return outOfMemory
  // A drive letter or a backslash starts an absolute path on Windows.
  if (workingDir && !/^(?:[/\\]|[a-z]:)/i.test(workingDir)) return 'Cwd must be an absolute path'
  return command?.[0] === '' ? 'exec: "": executable file not found in $PATH' : undefined
}

/** Returns the reason why the kubelet cannot run a probe. Such a probe keeps its initial result forever. */
export function probeError(container: Container, probe: Probe | undefined): string | undefined {
  const port = (probe?.httpGet ?? probe?.tcpSocket)?.port
  return port === undefined || findPort(container, port) !== undefined ? undefined : portNotFound(port)
}
