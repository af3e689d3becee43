/**
 * The "Urgent Upgrade Notes" and "ACTION REQUIRED" entries in the changelog of each minor version, including its prereleases and patch
 * releases. The table also has the kubelet's other removed flags, etcd's upgrade path, and one change that has broken many upgrades.
 * A summary and a command each fit on one line of the report. A command changes nothing.
 */
import { checkEtcd36, checkEtcd37 } from './etcd.js'
import { checkEventRate } from './event-rate.js'
import { hasProviderControlPlane } from './installers.js'
import { checkCgroups, checkNftablesKernel, isWindows } from './kernels.js'
import { checkKubeletOrder } from './kubelet-order.js'
import { checkResizeCheckpoint, removedFlags } from './kubelets.js'
import { type Check, type Note, notApplicable, unchecked } from './note.js'
import { checkFailedResizes, checkStaticPods, unreadableObjects } from './objects.js'
import { checkUserNamespaceIds, userNamespacePatches } from './user-namespaces.js'

type Common = Omit<Note, 'pullRequests' | 'summary' | 'check'>

const neverVisible: Check = () => unchecked
const ifDra: Check = ({ usesDra }) => (usesDra ? unchecked : notApplicable('The source shows no use of Dynamic Resource Allocation.'))

const schedulerCode = { of: 'control plane', check: () => notApplicable('It concerns only the Go code of scheduler plugins.') } as const
const kubeletFlags: Common = { of: 'nodes', command: 'pgrep -a kubelet', runOn: 'each node' }
const etcd: Common = { of: 'control plane', command: 'etcd --version', runOn: 'an etcd member' }
const userNamespaceIds = {
  summary: "The kubelet does not start if pods' user IDs reach 4294967295.",
  of: 'nodes',
  check: checkUserNamespaceIds,
  command: "grep -s '^kubelet:' /etc/subuid /etc/subgid",
  runOn: 'each node',
} as const

const v31: readonly Note[] = [
  {
    pullRequests: [122082, 122363],
    summary: 'The kubelet rejects --keep-terminated-pod-volumes and --iptables-*-bit.',
    check: removedFlags('keep-terminated-pod-volumes iptables-drop-bit iptables-masquerade-bit'),
    ...kubeletFlags,
  },
  {
    pullRequests: [123905],
    summary: 'With several API servers, upgrade them all before any kubelet.',
    of: 'control plane',
    check: checkKubeletOrder,
    command: 'kubectl get endpointslices -n default kubernetes',
  },
  {
    pullRequests: [126108],
    summary: 'Two alpha statuses of a failed volume expansion have new names.',
    of: 'control plane',
    check: checkFailedResizes,
  },
  {
    pullRequests: [125163],
    summary: 'A DRA driver must be allowed to write ResourceSlices and read ResourceClaims.',
    of: 'nodes',
    check: ifDra,
    command: "kubectl describe clusterroles | grep -E '^Name:|resourceslices|resourceclaims'",
  },
  {
    pullRequests: [124316],
    summary: 'The kubelet rejects DRA drivers that have only its gRPC API v1alpha2.',
    of: 'nodes',
    check: ifDra,
    command: 'kubectl get daemonsets -A -o wide',
  },
  { pullRequests: [122234], summary: 'A scheduler plugin needs a queueing hint for updates of pods.', ...schedulerCode },
  { pullRequests: [126113], summary: 'EventsToRegister takes a context and returns an error.', ...schedulerCode },
]

const v32: readonly Note[] = [
  {
    pullRequests: [126620],
    summary: 'With InPlacePodVerticalScaling, the kubelet cannot read its old state file.',
    of: 'nodes',
    check: checkResizeCheckpoint,
    command: 'ls /var/lib/kubelet/pod_status_manager_state',
    runOn: 'each node',
  },
  { pullRequests: [126465], summary: 'PodEligibleToPreemptOthers takes a context.', ...schedulerCode },
  { pullRequests: [126022], summary: 'PostFilter plugins read the statuses of nodes through methods.', ...schedulerCode },
]

const v33: readonly Note[] = [
  {
    pullRequests: [130401],
    summary: 'In nftables mode, kube-proxy does not start on Linux before 5.13.',
    of: 'nodes',
    check: checkNftablesKernel,
    command: 'uname -r; curl -s http://localhost:10249/proxyMode',
    runOn: 'each node',
  },
  {
    pullRequests: [130711],
    summary: 'A new feature gate shortens the delays of CrashLoopBackOff.',
    of: 'nodes',
    check: () => notApplicable('The gate is off by default.'),
  },
  {
    pullRequests: [128971],
    summary: 'ServiceCIDR objects can add ranges of Service addresses.',
    of: 'control plane',
    check: () => notApplicable('The ranges stay the same until an administrator creates such an object.'),
  },
  {
    pullRequests: [129370],
    summary: 'IsLikelyNotMountPoint can return false for a path that is not a mount point.',
    of: 'nodes',
    check: () => notApplicable('It concerns only the Go code of CSI drivers.'),
  },
  { pullRequests: [129023], summary: 'The action type UpdatePodTolerations loses its last letter.', ...schedulerCode },
]

const v34: readonly Note[] = [
  {
    pullRequests: [130161, 122384],
    summary: 'The kubelet rejects --cloud-config and --register-schedulable.',
    check: removedFlags('cloud-config register-schedulable'),
    ...kubeletFlags,
  },
  {
    pullRequests: [131837],
    summary: 'The kubelet rejects static pods that reference API objects, such as Secrets.',
    of: 'nodes',
    check: checkStaticPods,
    command: "journalctl -u kubelet | grep 'Failed creating a mirror pod'",
    runOn: 'each node',
  },
  { pullRequests: [131501], summary: 'etcd moves to 3.6, for which each member needs 3.5.26 or later.', check: checkEtcd36, ...etcd },
  {
    pullRequests: [131845],
    summary: "Many of the API server's metrics get the labels group and resource.",
    of: 'control plane',
    check: neverVisible,
    command: "kubectl get prometheusrules -A -o yaml | grep -E 'apiserver_|etcd_|watch_cache_|storage_dec'",
  },
  { pullRequests: [130720], summary: 'PreFilter plugins receive the list of nodes.', ...schedulerCode },
]

const v35: readonly Note[] = [
  {
    pullRequests: [134298, 134744],
    summary: 'The kubelet and kubeadm reject cgroup v1, for which this command prints tmpfs.',
    of: 'nodes',
    check: checkCgroups,
    command: 'stat -fc %T /sys/fs/cgroup',
    runOn: 'each node',
  },
  {
    pullRequests: [133779],
    summary: 'The kubelet rejects --pod-infra-container-image. kubeadm removes its own.',
    check: removedFlags('pod-infra-container-image'),
    ...kubeletFlags,
  },
  {
    pullRequests: [134784],
    summary: 'Delete any StorageVersionMigrations of v1alpha1 first.',
    of: 'control plane',
    check: unreadableObjects('storagemigration.k8s.io/v1alpha1'),
    command: 'kubectl api-versions | grep storagemigration.k8s.io/v1alpha1',
  },
  { pullRequests: [143215], patch: userNamespacePatches[35], ...userNamespaceIds },
]

const v36: readonly Note[] = [
  {
    pullRequests: [134947],
    summary: 'DRA drivers and schedulers need resourceclaims/driver or /binding in RBAC.',
    of: 'control plane',
    check: ifDra,
    command: "kubectl describe clusterroles | grep -E '^Name:|resourceclaims'",
  },
  {
    pullRequests: [136423],
    summary: "kubeadm no longer mounts FlexVolume drivers in the controller manager's pod.",
    of: 'control plane',
    check: (upgrade) =>
      upgrade.usesFlexVolumes && !hasProviderControlPlane(upgrade)
        ? unchecked
        : notApplicable('The source shows no FlexVolume, or a provider runs the control plane.'),
    command: "kubectl get configmap -n kube-system kubeadm-config -o yaml | grep -i -E 'flex|volume/exec'",
  },
  {
    pullRequests: [136399, 136483],
    summary: 'Two metrics become volume_operation_errors_total and etcd_bookmark_total.',
    of: 'control plane',
    check: neverVisible,
    command: "kubectl get prometheusrules -A -o yaml | grep -E 'operation_total_errors|bookmark_counts'",
  },
  { pullRequests: [135393], summary: 'PreBindPreFlight returns a result that can allow parallel binding.', ...schedulerCode },
  { pullRequests: [136254], summary: 'In a prerelease, PostFilter plugins return the pods that they preempt.', ...schedulerCode },
  { pullRequests: [143214], patch: userNamespacePatches[36], ...userNamespaceIds },
]

const v37: readonly Note[] = [
  {
    pullRequests: [139870],
    summary: 'The kubelet rejects --containerd, --storage-driver-* and most cAdvisor flags.',
    check: removedFlags(`application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace enable-load-reader
      event-storage-age-limit event-storage-event-limit global-housekeeping-interval log-cadvisor-usage machine-id-file
      storage-driver-buffer-duration storage-driver-db storage-driver-host storage-driver-password storage-driver-secure
      storage-driver-table storage-driver-user`),
    ...kubeletFlags,
  },
  { pullRequests: [140333], summary: 'etcd moves to 3.7, for which each member needs 3.6.11 or later.', check: checkEtcd37, ...etcd },
  {
    pullRequests: [139956],
    summary: 'With SELinux, pods that have different labels can no longer share a volume.',
    of: 'nodes',
    check: ({ usesClaims }) => (usesClaims ? unchecked : notApplicable('The source shows no PersistentVolumeClaim.')),
    command: 'getenforce',
    runOn: 'each node',
  },
  {
    pullRequests: [138572],
    summary: 'Delete any Workloads and PodGroups of v1alpha2 first.',
    of: 'control plane',
    check: unreadableObjects('scheduling.k8s.io/v1alpha2'),
    command: 'kubectl api-versions | grep scheduling.k8s.io/v1alpha2',
  },
  {
    pullRequests: [117119],
    summary: "With eventRecordQPS: 0, the kubelet's events no longer have a rate limit.",
    of: 'nodes',
    check: checkEventRate,
    command: `kubectl get --raw /api/v1/nodes/NODE/proxy/configz | grep -o '"eventRecordQPS":[0-9]*'`,
  },
  {
    pullRequests: [139837],
    summary: "The kubelet logs its configuration, so limit access to nodes' logs.",
    of: 'nodes',
    check: neverVisible,
    command: "kubectl describe clusterroles | grep -E '^Name:|nodes/(log|proxy)'",
  },
  { pullRequests: [143213], patch: userNamespacePatches[37], ...userNamespaceIds },
]

const v38: readonly Note[] = [
  {
    pullRequests: [141789, 141741],
    summary: 'Remove the gates SeparateTaintEvictionController and PodSchedulingReadiness.',
    of: 'control plane',
    check: (upgrade) => {
      if (hasProviderControlPlane(upgrade)) return notApplicable('The provider runs the control plane.')
      const isVisible = ['kube-controller-manager', 'kube-scheduler'].every((name) => upgrade.visibleComponents.has(name))
      return isVisible ? notApplicable('The check of settings reports each removed gate.') : unchecked
    },
    command: "pgrep -a 'kube-(control|sched)'",
    runOn: 'a control plane node',
  },
  {
    pullRequests: [143221],
    summary: 'A container does not start if its env file has a # right after a closing quote.',
    of: 'nodes',
    check: ({ usesEnvFiles }) => (usesEnvFiles ? unchecked : notApplicable('No workload in the source has a fileKeyRef.')),
    command: 'kubectl get pods -A -o yaml | grep -A 4 fileKeyRef',
  },
  { pullRequests: [141345], ...userNamespaceIds },
  {
    pullRequests: [144030],
    summary: 'Windows nodes report committed memory, so alerts and autoscalers can see more.',
    of: 'nodes',
    check: ({ nodes }) => (nodes.length === 0 || nodes.some(isWindows) ? unchecked : notApplicable('No selected node runs Windows.')),
    command: 'kubectl top nodes -l kubernetes.io/os=windows',
  },
  {
    pullRequests: [143180],
    summary: "Two metrics of the scheduler's queue rename their label type to entity.",
    of: 'control plane',
    check: neverVisible,
    command: "kubectl get prometheusrules -A -o yaml | grep -E 'scheduler_queue.*_entities'",
  },
  {
    pullRequests: [143357],
    summary: 'Two metrics of admission webhooks get successors whose names end in _total.',
    of: 'control plane',
    check: () => notApplicable('v1.38 still serves webhook_rejection_count and webhook_fail_open_count.'),
  },
  { pullRequests: [142118], summary: 'NominatedPodsForNode takes a logger.', ...schedulerCode },
  { pullRequests: [143796], summary: 'PodGroupSchedulingFunc takes a PodGroupCycleState.', ...schedulerCode },
  {
    pullRequests: [143439],
    summary: "Kubernetes' libraries import cel-go from cel.dev.",
    of: 'control plane',
    check: () => notApplicable('It concerns only Go code that uses those libraries.'),
  },
]

/** The notes of each minor version. A release without any has an empty list. */
export const upgradeNotes: ReadonlyMap<number, readonly Note[]> = new Map([
  [31, v31],
  [32, v32],
  [33, v33],
  [34, v34],
  [35, v35],
  [36, v36],
  [37, v37],
  [38, v38],
])
