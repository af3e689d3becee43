/**
 * Records in an annotation how Quorate generated an object, so that an upgrade can tell a hand edit from a changed configuration. Releases
 * up to 0.6.0 and kubeadm wrote no such record.
 */
import type { KubeObject } from '../../api/object.js'
import { QuorateError } from '../../base/errors.js'
import { sh } from '../../base/shell-word.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { formatVersion, parseApplied } from '../manifests/applied.js'

export const appliedAnnotation = 'upgrade.quorate.dev/applied'

/** The record of an addon's Deployment or DaemonSet. */
export interface AppliedWorkload {
  readonly generated: KubeObject
  /** The same workload after the latest --patches for it. */
  readonly patched?: KubeObject | undefined
}

/** The record of the ConfigMap of the kubelets or of kube-proxy. */
export interface AppliedConfiguration {
  /** The document of the latest --config file. */
  readonly given: Document
  /** The configurations that the nodes without a record of their own may have received. */
  readonly earlier?: readonly Document[] | undefined
}

type Applied = AppliedWorkload | AppliedConfiguration

export function withRecord<T extends KubeObject>(object: T, record: Applied): T {
  // A search and replace in the object's YAML must not change the record too.
  const value = Buffer.from(JSON.stringify({ ...record, formatVersion })).toString('base64')
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [appliedAnnotation]: value } } }
}

/** Throws QuorateError BadConfig if the record is damaged or has a later format. */
export function recordOf<T extends Applied>({ kind = '', metadata }: KubeObject): T | undefined {
  const value = metadata.annotations?.[appliedAnnotation]
  if (value === undefined) return undefined
  const record = parseApplied<T>(Buffer.from(value, 'base64').toString())
  if (record) return record
  const object = `${kind.toLowerCase()}/${metadata.name}`
  throw new QuorateError(
    'BadConfig',
    `the annotation ${appliedAnnotation} of ${object} cannot be read: it is damaged, or a later release wrote it`,
    {
      remedy: sh`Run "kubectl annotate -n kube-system ${object} ${appliedAnnotation}-", then run the command again.`,
    },
  )
}
