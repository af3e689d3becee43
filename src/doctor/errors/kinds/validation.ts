/** The objects that the API server can decode, but finds invalid. */
import type { Rule } from './failure-kind.js'

const field = String.raw`(?<field>[\w.[\]/-]{1,200})`
/** Matches the start of a field error, which follows the name of the object or another field error. */
const invalid = String.raw`is invalid: (?:.{0,600}?[\s[])?${field}`

const recreate =
  'Restore the earlier value, or save the object, delete it and create it again. "kubectl delete --cascade=orphan" keeps the pods of a workload. Deleting a PersistentVolumeClaim can delete its data, so back that up first.'

export const validationRules: readonly Rule[] = [
  {
    id: 'cluster-ip-cleared',
    patterns: [/spec\.clusterIP: Invalid value: "": field is immutable/],
    explain: () => ({
      cause: 'tries to clear the clusterIP that the API server has assigned to a Service',
      remedy: 'Remove the empty clusterIP from the manifest, and update the Service without "kubectl replace" or the --force of Helm.',
    }),
  },
  {
    id: 'claim-resize',
    patterns: [/only dynamically provisioned pvc can be resized|Forbidden: field can not be less than/],
    explain: ({ line }) => ({
      cause: line.includes('less than') ? 'tries to shrink a PVC' : 'tries to resize a PVC whose StorageClass does not allow that',
      remedy:
        'Restore the earlier size, or copy the data to a new PVC. A PVC can only grow, and only if its StorageClass has allowVolumeExpansion: true.',
      commands: ['kubectl get storageclasses'],
    }),
  },
  {
    id: 'immutable-field',
    patterns: [
      /field is immutable|updates to statefulset spec for fields other than|pod updates may not change fields|is immutable after creation/,
      /cannot change roleRef|updates to \w+ are forbidden|may not change once set/,
    ],
    explain: () => ({ cause: 'tries to change a field that cannot change after the object is created', remedy: recreate }),
  },
  {
    id: 'annotation-too-long',
    patterns: [/metadata\.annotations: Too long/],
    explain: () => ({
      cause: 'applies an object that is too large for the annotation in which client-side apply stores it',
      remedy: 'Use "kubectl apply --server-side", or the same option of the deployment tool.',
    }),
  },
  {
    id: 'object-too-large',
    patterns: [
      /Too long: (?:must have at most|may not be more than) 1048576|etcdserver: request is too large|trying to send message larger than max \(\d+ vs\. 2097152\)|entity too large: limit is/,
    ],
    explain: ({ line }) => ({
      cause: 'stores an object that exceeds the size limit of the API, which is 1 MiB for a ConfigMap or Secret',
      remedy: line.includes('helm')
        ? 'Helm stores the whole chart in a Secret, so list large files in .helmignore, or move them out of the chart.'
        : 'Split the object, or put large files in an image or on a volume.',
    }),
  },
  {
    id: 'selector-mismatch',
    patterns: [/`selector` does not match template `labels`|missing required field "selector"|spec\.selector: Required value/],
    explain: () => ({
      cause: 'has a workload whose selector is missing or does not match its pod template',
      remedy: 'Set spec.selector.matchLabels to labels that spec.template.metadata.labels has.',
    }),
  },
  {
    id: 'port-allocated',
    patterns: [/provided (?:port|IP) is (?:already allocated|not in the valid range)/],
    explain: () => ({
      cause: 'has a Service whose nodePort or clusterIP is taken or is outside the allowed range',
      remedy:
        'Remove the field, so that the API server assigns a value, or choose a free one. Node ports are from 30000 to 32767 by default.',
      commands: ['kubectl get services -A'],
    }),
  },
  {
    id: 'undeclared-volume',
    patterns: [/volumeMounts\[\d+\]\.name: Not found: "(?<name>[\w-]{1,63})"/],
    explain: (_, { name }) => ({
      cause: `has a container that mounts the volume ${name}, which its pod does not declare`,
      remedy: "Add a volume with that name to the pod's volumes, or fix the error that makes that volume invalid.",
    }),
  },
  {
    id: 'request-above-limit',
    patterns: [/must be less than or equal to (?<resource>[\w-]{1,40}) limit/],
    explain: (_, { resource }) => ({
      cause: `has a container whose ${resource} request is above its limit`,
      remedy: 'Lower the request, or raise the limit. If the container sets no limit, it gets the default of a LimitRange or of its chart.',
      commands: ['kubectl get limitranges -A'],
    }),
  },
  {
    id: 'stale-version',
    patterns: [/resourceVersion: Invalid value: \S+ must be specified for an update|\(Conflict\).{0,800}the object has been modified/s],
    explain: () => ({
      cause: 'updates an object with a missing or outdated resourceVersion',
      remedy:
        'Remove resourceVersion, uid and status from the manifest, and from the last-applied-configuration annotation with "kubectl apply edit-last-applied". A program must read the object again before each update.',
    }),
  },
  {
    id: 'field-of-another-manager',
    patterns: [/Apply failed with \d+ conflicts?: conflicts? with "(?<manager>[\w./-]{1,128})"/],
    explain: (_, { manager }) => ({
      cause: `applies fields that the manager ${manager} has set to other values`,
      remedy: 'Remove those fields from the manifest. If your values should replace the others, apply with --force-conflicts.',
    }),
  },
  {
    id: 'stored-version',
    patterns: [/status\.storedVersions\[\d+\]: Invalid value: "(?<version>\w{1,60})"/],
    explain: (_, { version }) => ({
      cause: `removes the version ${version} from a CRD, although objects can still be stored in it`,
      remedy:
        'Upgrade through a release that has both versions, and run its storage migration. Do not delete the CRD, which deletes all its objects.',
    }),
  },
  {
    id: 'exclusive-fields',
    patterns: [
      new RegExp(`${invalid}: .{0,100}(?:may not specify more than 1|may not be (?:specified|used) when|may not have more than one)`),
    ],
    explain: (_, { field }) => ({
      cause: `has ${field} together with a field that excludes it`,
      remedy:
        'Keep only one of the two. An update merges the manifest with the live object, so set the old field to null in the manifest, or remove it with "kubectl edit".',
    }),
  },
  {
    id: 'required-field',
    patterns: [
      new RegExp(`${invalid}: Required value`),
      /ValidationError\(.{0,300}missing required field "(?<field>\w{1,100})"/,
      /(?<field>resource name) may not be empty/,
    ],
    explain: (_, { field }) => ({
      cause: `has a manifest that lacks the required ${field}`,
      remedy:
        'Add the field. If the manifest has it, correct its indentation, remove a "-" that splits one list item in two, or set the value from which a template renders it.',
    }),
  },
  {
    id: 'unsupported-value',
    patterns: [new RegExp(`${invalid}: Unsupported value: `)],
    explain: (_, { field }) => ({
      cause: `has a value in ${field} that its kind does not allow`,
      remedy: field?.endsWith('restartPolicy')
        ? 'Set Never or OnFailure in a Job, and Always in other workloads. For a task that should end, use a Job.'
        : 'Use one of the values that the error lists, in exactly that case. If it lists too few, the cluster or the CRD is older than the manifest.',
    }),
  },
  {
    id: 'duplicate-value',
    patterns: [new RegExp(`${invalid}: (?:Duplicate value|Invalid value: .{0,200}must be unique)`)],
    explain: (_, { field }) => ({
      cause: `has a list in which ${field} repeats another item`,
      remedy:
        'Rename or remove one of the two. If the manifest has only one, the other comes from a default of the chart or from the live object, so remove it there.',
    }),
  },
]
