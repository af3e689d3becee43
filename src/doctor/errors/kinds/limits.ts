/** The limits that a program has exhausted. */
import { sh } from '../../../base/shell-word.js'
import { phrases } from '../../logs/phrases.js'
import { describePod, inPod, isComponent, podFields, whereItRuns } from './advice.js'
import type { Explanation, LoggedError, Rule } from './failure-kind.js'
import { pathBeside } from './paths.js'

const exhausted = (name: string): string => `cannot watch files, because ${name} is exhausted on its node`

/** Returns the advice for a sysctl that all pods of a node share. */
const nodeSysctl = (error: LoggedError, name: string, value: string): Omit<Explanation, 'cause'> => ({
  remedy: `Raise ${name} to ${value} or more on the node, also in /etc/sysctl.d, or from a privileged init container.`,
  commands: [whereItRuns(error, sh`cat /proc/sys/${name.replaceAll('.', '/')}`)],
})

/** The kernel reports several limits as a full disk or as too many files, so those rules come first. */
export const limitRules: readonly Rule[] = [
  {
    id: 'inotify-watches',
    facts: ['disk-full', 'too-many-files'],
    patterns: [/(?:inotify|watch).{0,300}no space left|file watchers|inotify watch|ENOSPC.{0,100}\bwatch|\bwatch\b.{0,200}ENOSPC/i],
    explain: (error) => ({
      cause: exhausted('fs.inotify.max_user_watches'),
      ...nodeSysctl(error, 'fs.inotify.max_user_watches', '524288'),
    }),
  },
  {
    id: 'inotify-instances',
    facts: ['too-many-files'],
    patterns: [/inotify|fsnotify|watcher|failed complete|Failed to allocate (?:directory watch|manager object)/i],
    explain: (error) => ({
      cause: exhausted('fs.inotify.max_user_instances'),
      ...nodeSysctl(error, 'fs.inotify.max_user_instances', '1024'),
    }),
  },
  {
    id: 'open-files',
    facts: ['too-many-files'],
    explain: (error) => ({
      cause: 'has reached its limit on open files, or the limit of the node on inotify instances',
      remedy:
        'If the error comes at the start, raise fs.inotify.max_user_instances on the node. Otherwise, look for leaked files or connections, or raise LimitNOFILE of the service. Containers inherit it from the container runtime.',
      commands: [whereItRuns(error, 'cat /proc/sys/fs/inotify/max_user_instances /proc/self/limits')],
    }),
  },
  {
    id: 'no-gpu-driver',
    patterns: [/could not load NVML|libnvidia-ml\.so.{0,60}cannot open|Found no NVIDIA driver|could not select device driver/],
    explain: () => ({
      cause: "does not get the node's GPU driver in its container",
      remedy:
        "Install the driver and the vendor's container toolkit on the node, make its runtime the default or set runtimeClassName, and restart the pod.",
      commands: ['kubectl get runtimeclasses'],
    }),
  },
  {
    id: 'gpu-memory',
    isForPods: true,
    patterns: [/: (?:CUDA|HIP) (?:error: )?out of memory/],
    explain: () => ({
      cause: "has filled its GPU's memory, which resources.limits.memory does not affect",
      remedy: 'Lower the batch size or use a smaller model, or give it a larger GPU that it does not share.',
    }),
  },
  {
    id: 'memory-maps',
    patterns: [/vm\.max_map_count.{0,40}too low/],
    explain: (error) => ({
      cause: 'needs more memory maps than the node allows',
      ...nodeSysctl(error, 'vm.max_map_count', '262144'),
      // Elasticsearch and OpenSearch quote the value, and exit. MongoDB only warns.
      canPass: !/max_map_count \[\d/.test(error.line),
    }),
  },
  {
    id: 'shared-memory',
    isForPods: true,
    patterns: [/(?:shared memory|\/dev\/shm\b).{0,200}No space left|insufficient shared memory|out of shared memory\. Please/i],
    explain: (error) => ({
      cause: 'has filled /dev/shm, which has only 64 MiB in a container',
      remedy: inPod(error, 'mount an emptyDir with medium: Memory at /dev/shm. Its contents count toward the memory limit.'),
      commands: [whereItRuns(error, 'df -h /dev/shm')],
    }),
  },
  {
    id: 'disk-full',
    facts: ['disk-full'],
    explain(error) {
      const path = pathBeside(error, 'disk-full')
      const step =
        "raise the storage request of the PersistentVolumeClaim, which needs a StorageClass with allowVolumeExpansion. Files outside a PVC use the node's disk."
      return {
        cause: `cannot write ${path ?? 'its files'}, because the disk is full or has no free inodes`,
        remedy: `Free up space on that file system, or enlarge it. ${isComponent(error) ? "Delete nothing in etcd's data directory." : inPod(error, step)}`,
        commands: [whereItRuns(error, 'df -h'), whereItRuns(error, 'df -i')],
      }
    },
  },
  {
    id: 'disk-threshold',
    patterns: [
      /disk watermark \S+ exceeded|[Dd]isk quota exceeded|free disk space is insufficient|reached its minimum free (?:disk|drive) threshold/i,
    ],
    canPass: true,
    isForPods: true,
    explain: (error) => ({
      cause: 'stops writing, because its volume is almost full or has reached its quota',
      remedy: `Remove old data through the application. ${inPod(error, 'you can also raise the storage request of its PVC, if the StorageClass has allowVolumeExpansion.')}`,
      commands: [whereItRuns(error, 'df -h')],
    }),
  },
  {
    id: 'low-ulimit',
    patterns: [/max (?:file descriptors|number of threads) \[\d+\] .{0,60}too low/],
    explain: () => ({
      cause: 'needs a higher ulimit than containers get on its node',
      remedy: "A pod cannot set ulimits. Raise LimitNOFILE or LimitNPROC of the container runtime's service, and recreate the pod.",
    }),
  },
  {
    id: 'process-limit',
    facts: ['too-many-processes'],
    explain: (error) =>
      /not permitted|EPERM/.test(error.line)
        ? {
            cause: "cannot start a thread, because the runtime's seccomp profile rejects a system call of a newer C library",
            remedy: 'Upgrade the container runtime and libseccomp on the node, or use an image with an older base.',
            commands: ['kubectl get nodes -o wide'],
          }
        : {
            cause: 'cannot start another process or thread',
            remedy:
              "Look for leaked threads or zombie processes. Otherwise, raise the kubelet's podPidsLimit, kernel.pid_max on the node, or the memory limit.",
            commands: [whereItRuns(error, 'cat /proc/sys/kernel/pid_max /sys/fs/cgroup/pids.max')],
          },
  },
  {
    id: 'heap-exhausted',
    isForPods: true,
    facts: ['out-of-memory'],
    patterns: [/heap|GC overhead|Metaspace/i],
    explain: (error) => ({
      cause: 'has filled the heap of its runtime',
      remedy: `Raise the heap size (-Xmx or -XX:MaxRAMPercentage for Java, --max-old-space-size for Node.js), or fix a leak. ${inPod(error, 'raise resources.limits.memory with it, because the default heap is only a part of that limit.')}`,
      commands: [podFields(error, 'containers[*].resources')],
    }),
  },
  {
    id: 'out-of-memory',
    patterns: [phrases['out-of-memory'], /result 'oom-kill'|killed by the OOM killer/],
    explain(error) {
      // The memory of a GPU has no limit in a pod.
      if (/CUDA|GPU|\bHIP\b/.test(error.line)) return undefined
      const cause = 'has run out of memory'
      if (isComponent(error)) return { cause, remedy: 'Add memory to the node, or stop other programs on it.', commands: ['free -m'] }
      const remedy = inPod(
        error,
        'raise resources.limits.memory and the request, or make the application use less. Also check that the node has free memory.',
      )
      return { cause, remedy, commands: [describePod(error)] }
    },
  },
  {
    id: 'connection-limit',
    facts: ['too-many-connections'],
    canPass: true,
    explain: () => ({
      cause: "has reached a server's limit on connections",
      remedy:
        "Lower the clients' pool size or replicas, or raise the server's limit. It must cover the pools of all pods, including the extra pods of a rollout.",
    }),
  },
  {
    id: 'conntrack-full',
    patterns: [/nf_conntrack: table full/],
    explain: () => ({
      cause: "drops packets, because the node's connection tracking table is full",
      remedy: "Raise conntrack.maxPerCore in kube-proxy's configuration, or net.netfilter.nf_conntrack_max on the node.",
      commands: ['sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max'],
    }),
  },
  {
    id: 'addresses-exhausted',
    patterns: [
      /failed to assign an IP address to container|no (?:IP addresses available|available IPs?\b)|InsufficientFreeAddresses|IP_SPACE_EXHAUSTED|SubnetIsFull/i,
    ],
    canPass: true,
    explain: () => ({
      cause: 'gets no IP address, because the subnet or the node has none left',
      remedy:
        'Add a subnet or a larger range for pods, or run fewer pods on each node. On AWS, the instance type also limits the addresses, unless prefix delegation is on.',
      commands: ['kubectl get pods -A -o wide'],
    }),
  },
]
