/** Finds the container runtimes that the kubelet of the target version cannot use. */
import { groupBy } from '../../api/lists.js'
import { keyOf } from '../../api/object.js'
import type { Node } from '../../api/types/core-v1.js'
import { minorVersionOf } from '../../api/version.js'
import type { VersionFinding } from '../../availability/version-check.js'
import { counted } from '../../base/counted.js'
import { containerd, criO, dockerEngine, runtimeNamed } from '../../kubelet/runtimes/cri/known-runtimes.js'
import { someOf } from '../phrases.js'
import { type CheckResult, combined } from './result.js'
import type { Target } from './target.js'

/** The minor version that removed dockershim. */
const dockershimRemoved = 24
/** The changes of the kubelet that need a later containerd. The metric kubelet_cri_losing_support announces the second. */
const containerdNeeds = [
  { minor: 26, major: 1, containerdMinor: 6, feature: 'version v1 of the CRI' },
  { minor: 39, major: 2, containerdMinor: 0, feature: "the CRI's RuntimeConfig call" },
] as const
/** A kubelet warns about a runtime for some releases before it rejects it. */
const noticeMinors = 3
const ofNewImage = "If the upgrade's node image already does that, accept this in the baseline."

/** `nodes` are those that get the new kubelet. */
export function checkRuntimes(nodes: readonly Node[], target: Target): CheckResult {
  const groups = groupBy(nodes, (node) => runtimeVersionOf(node).replace(/(\/\/v?\d+\.\d+).*/s, '$1'))
  return combined([...groups].map(([runtime, group]) => checkRuntime(runtime, group, target)))
}

function runtimeVersionOf({ status }: Node): string {
  return status?.nodeInfo?.containerRuntimeVersion ?? ''
}

function checkRuntime(runtime: string, nodes: readonly Node[], target: Target): CheckResult {
  const known = runtimeNamed(runtime)
  const [major, minor] = (/\/\/v?(\d+)\.(\d+)$/.exec(runtime) ?? []).slice(1).map(Number)
  if (!known || major === undefined || minor === undefined)
    return { unchecked: [`The container runtime ${runtime ? `${runtime} ` : ''}of ${counted(nodes.length, 'node')} is unknown.`] }
  const title = `${known.name} ${major}.${minor}`
  const finding = (affected: readonly Node[], problem: string, fix: string): VersionFinding[] => {
    const reason = `${title} runs on ${someOf(affected.map(keyOf))}. ${problem}`
    return affected.length > 0 ? [{ check: 'runtime', subject: `the container runtime (${title})`, reason, fix }] : []
  }
  if (known === dockerEngine && target.minor >= dockershimRemoved) {
    const problem = `The kubelet cannot use Docker Engine directly since v1.${dockershimRemoved}.`
    return {
      incompatibilities: finding(nodes.filter(usesDockershim), problem, `Install cri-dockerd, or move to containerd. ${ofNewImage}`),
    }
  }
  if (known === criO && minor !== target.minor) {
    const found = finding(
      nodes,
      "Its minor version must follow the kubelet's.",
      `Upgrade it to 1.${target.minor} together with the kubelet.`,
    )
    return minor === target.minor - 1 ? { warnings: found } : { incompatibilities: found }
  }
  if (known !== containerd) return {}
  const need = containerdNeeds.find((each) => (major - each.major || minor - each.containerdMinor) < 0)
  if (!need || target.minor < need.minor - noticeMinors) return {}
  const problem = `The kubelet needs ${need.feature} from v1.${need.minor}, which that version lacks.`
  const fix = `Upgrade containerd to ${need.major}.${need.containerdMinor} or later`
  if (target.minor < need.minor) return { warnings: finding(nodes, problem, `${fix} before then.`) }
  // k3s and RKE2 bring their own containerd.
  const separate = nodes.filter((node) => !runtimeVersionOf(node).includes('-k3s'))
  return { incompatibilities: finding(separate, problem, `${fix} first. ${ofNewImage}`) }
}

function usesDockershim({ metadata, status }: Node): boolean {
  const hasAdapter = metadata.annotations?.['kubeadm.alpha.kubernetes.io/cri-socket']?.includes('cri-dockerd')
  return !hasAdapter && (minorVersionOf(status?.nodeInfo?.kubeletVersion) ?? 0) < dockershimRemoved
}
