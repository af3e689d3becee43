/** The messages in which the scheduler and the kubelet report on a pod. They serve text that has the message without the pod. */
import { sh } from '../../../base/shell-word.js'
import { probeRemedy } from '../probe-remedy.js'
import { statedReasons } from '../scheduler-message.js'
import { describePod, namespaceOf, podFields, showSecurityContext } from './advice.js'
import type { Rule } from './failure-kind.js'

export const podStartRules: readonly Rule[] = [
  {
    id: 'unschedulable',
    patterns: [
      /\b0\/\d+ nodes are available|pod has unbound (?:immediate )?PersistentVolumeClaims|no nodes available to schedule/,
      /No nodes are available that match|failed to fit in any node|fit failure (?:on node|summary)|pod didn't trigger scale-up/,
    ],
    canPass: true,
    explain(error) {
      const { why, remedy } = statedReasons(error.line) ?? {}
      if (!remedy) return undefined
      return { cause: `cannot be scheduled, because ${why}`, remedy, commands: [describePod(error), 'kubectl describe nodes'] }
    },
  },
  {
    id: 'missing-claim',
    patterns: [/persistentvolumeclaim "(?<name>[\w.-]{1,253})" not found/],
    canPass: true,
    explain: (error, { name }) => ({
      cause: `needs the PVC ${name}, which does not exist`,
      remedy: "Create it in the pod's namespace, or correct claimName.",
      commands: [sh`kubectl get persistentvolumeclaims -n ${namespaceOf(error)}`],
    }),
  },
  {
    id: 'probe-fails',
    patterns: [
      /(?<probe>Liveness|Readiness|Startup) probe (?:failed|errored):(?<result>.*)/,
      /"Probe failed" probeType="(?<probe>\w+)".{0,600}?output=(?<result>.*)/,
      /failed (?<probe>liveness|startup) probe, will be restarted/,
    ],
    canPass: true,
    explain: (error, { probe = '', result = '' }) => ({
      cause: `fails its ${probe.toLowerCase()} probe`,
      remedy:
        probeRemedy(probe, result) ??
        "Read the application's log, and check that the probe fits it. If it starts slowly, add a startupProbe or raise failureThreshold.",
      commands: [podFields(error, `containers[*].${probe.toLowerCase()}Probe`)],
    }),
  },
  {
    id: 'run-as-non-root',
    patterns: [/has runAsNonRoot and image (?:will run as root|has non-numeric user)|runAsUser breaks non-root policy/],
    explain: (error) => ({
      cause: 'cannot start, because it has runAsNonRoot, and its user is root or is not numeric',
      remedy: 'Set securityContext.runAsUser to a nonzero UID that the image can run as, or use a numeric USER in the Dockerfile.',
      commands: [showSecurityContext(error)],
    }),
  },
  {
    id: 'missing-key',
    patterns: [
      /[Cc]ouldn't find key (?<key>[\w.-]{1,253}) in (?<kind>Secret|ConfigMap) (?<namespace>[\w-]{1,63})\/(?<name>[\w.-]{0,252}\w)/,
    ],
    explain: (_, { key, kind = '', namespace, name }) => ({
      cause: `needs the key ${key}, which ${kind} ${namespace}/${name} does not have`,
      remedy: 'Add the key, or correct the reference in env.',
      commands: [sh`kubectl describe ${kind.toLowerCase()} ${name} -n ${namespace}`],
    }),
  },
  {
    id: 'missing-item',
    patterns: [/references non-existent (?:config|secret) key/],
    explain: () => ({
      cause: 'mounts a key that its ConfigMap or Secret does not have',
      remedy: "Add the key, or correct it in the volume's items.",
    }),
  },
  {
    id: 'sysctl-forbidden',
    patterns: [/forbidden sysctl: "(?<name>[\w./-]{1,100})"/],
    explain: (_, { name }) => ({
      cause: `sets the sysctl ${name}, which its kubelet does not allow`,
      remedy: "Remove it from securityContext.sysctls, or add it to allowedUnsafeSysctls in the kubelet's configuration.",
    }),
  },
  {
    id: 'limit-too-small',
    patterns: [/Minimum memory limit allowed is|cpu\.(?:cfs_quota_us|max)"?: invalid argument/],
    explain: (error) => ({
      cause: 'cannot start, because the kernel or the runtime rejects its resource limit',
      remedy: error.line.includes('memory limit')
        ? 'Correct the unit of resources.limits.memory: 512Mi is mebibytes, but 512m is less than a byte.'
        : 'Raise or remove resources.limits.cpu. If it was just changed, recreate the pod.',
      commands: [podFields(error, 'containers[*].resources')],
    }),
  },
  {
    id: 'binary-variable',
    patterns: [/setenv: invalid argument|invalid environment variable.{0,200}nul(?:l)? byte|string field contains invalid UTF-8/],
    explain: (error) => ({
      cause: 'cannot start, because one of its variables has binary data',
      remedy: "Encode the values in its Secret's data with base64 exactly once, or put them in stringData. Mount binary values as files.",
      commands: [describePod(error)],
    }),
  },
  {
    id: 'missing-object',
    patterns: [/\b(?<kind>[Ss]ecret|[Cc]onfig[Mm]ap)s? "(?<name>[\w.-]{1,253})" not found/],
    canPass: true,
    explain(error, { kind = '', name }) {
      const type = /^s/i.test(kind) ? 'Secret' : 'ConfigMap'
      return {
        cause: `needs the ${type} ${name}, which does not exist`,
        remedy: 'Create it in the same namespace, or correct the name. If a Job or an operator should create it, read the log of that.',
        commands: [sh`kubectl get ${type.toLowerCase()}s -n ${namespaceOf(error)}`],
      }
    },
  },
  {
    id: 'oom-killed',
    patterns: [/\bOOMKilled\b(?!"?: ?false)|Memory cgroup out of memory|OOM-killed|memory limit too low/],
    explain: (error) => ({
      cause: 'is killed for lack of memory, usually at its memory limit',
      remedy:
        "Raise resources.limits.memory, and check its unit: 512Mi is mebibytes, but 512m is less than a byte. Or lower the application's heap size or number of workers.",
      commands: [podFields(error, 'containers[*].resources')],
    }),
  },
  {
    id: 'killed',
    patterns: [/\bexit(?:ed with)? ?(?:code|status)\W{1,3}137\b/i, /(?:^|: |\d )Killed(?: {2}|$)|signal: killed/],
    canPass: true,
    explain: (error) => ({
      cause: 'was killed with SIGKILL (exit code 137), usually at its memory limit or after a failed liveness probe',
      remedy:
        'If its last state is OOMKilled, raise resources.limits.memory. If its events show a failed probe, correct that, or allow more time with a startupProbe.',
      commands: [describePod(error)],
    }),
  },
  {
    id: 'evicted',
    patterns: [
      /node was low on resource: (?<resource>[\w-]{1,40})/,
      /ephemeral local storage usage exceeds|Usage of EmptyDir volume \S+ exceeds/,
    ],
    explain: (_, { resource }) => ({
      cause: resource
        ? `was evicted, because its node was low on ${resource}`
        : 'was evicted, because it exceeded its limit on local storage',
      remedy:
        resource === 'memory'
          ? 'Set memory requests that cover the real use of the pods on that node, or add memory.'
          : "Move large files to a PersistentVolume, limit the logs, or raise the ephemeral-storage request and limit. Free up or enlarge the node's disk if it is full.",
      commands: ['kubectl describe nodes'],
    }),
  },
]
