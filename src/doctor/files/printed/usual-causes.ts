/** The usual causes of a status, for text that shows nothing more about its object. */

/** Each pattern matches "KIND PROBLEM". */
const causes: readonly (readonly [RegExp, string])[] = [
  [
    /^Pod .*Pending$/,
    'Usually, no node has room for its requests, a taint or selector excludes the nodes, or its PVC is not bound. Add a node, or correct that setting.',
  ],
  [
    /^Pod .*Evicted$/,
    'Usually, its node was low on disk space or memory. Free that up, and set requests that cover the real use. An evicted pod stays listed until you delete it.',
  ],
  [
    /^Pod .*Terminating/,
    'If that lasts, usually its node is down, a volume cannot be unmounted, or it has a finalizer whose controller does not run.',
  ],
  [/^Pod .*Completed$/, 'Its command ends, and it is restarted. Use a command that keeps running, or a Job.'],
  [
    /^PersistentVolumeClaim .*Pending$/,
    'Usually, it needs a StorageClass with a running provisioner, or a PersistentVolume with its class, size and access modes. With WaitForFirstConsumer, it stays Pending until a pod uses it.',
  ],
  [/^HorizontalPodAutoscaler /, 'Usually, you must install metrics-server, or set resources.requests on every container of the pods.'],
]

export const usualCause = (kind: string, problem = ''): string | undefined =>
  causes.find(([pattern]) => pattern.test(`${kind} ${problem}`))?.[1]
