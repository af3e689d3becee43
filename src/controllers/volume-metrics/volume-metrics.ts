/** The metrics of the PV binder and the attach-detach controller. They are derived from the controllers' caches and watch events. */
import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { StorageClass, VolumeAttachment } from '../../api/types/storage-v1.js'
import { storageProvisionerAnnotation } from '../../api/well-known.js'
import type { Histogram, LabelValues, Metrics } from '../../base/metrics.js'
import { resources } from '../../client/resources.js'
import type { View } from '../controller.js'
import { classOf } from '../persistent-volume-binder/binding.js'

const buckets = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600]
const inTreePlugins = { hostPath: 'host-path', local: 'local-volume', nfs: 'nfs', iscsi: 'iscsi', fc: 'fc' } as const
const csiPlugin = (driver = ''): string => `kubernetes.io/csi:${driver}`

export class VolumeMetrics {
  readonly #endToEnd: Histogram
  readonly #operations: Histogram
  #binder: View | undefined
  #attacher: { readonly view: View; desiredDrivers(): Iterable<string> } | undefined

  constructor(metrics: Metrics) {
    const count = (name: string, help: string, labels: readonly string[], series: () => readonly LabelValues[]): void =>
      metrics.gaugeOf(name, help, labels, () => counted(series()))
    const volumes = (): readonly PersistentVolume[] => this.#binder?.lister<PersistentVolume>(resources.persistentVolumes).list() ?? []
    const claims = (): readonly PersistentVolumeClaim[] =>
      this.#binder?.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).list() ?? []
    count('pv_collector_total_pv_count', 'Number of PersistentVolumes.', ['plugin_name', 'volume_mode'], () =>
      volumes().map((volume) => [pluginOf(volume), volume.spec?.volumeMode ?? '']),
    )
    for (const state of ['bound', 'unbound']) {
      const isInState = (object: PersistentVolume | PersistentVolumeClaim): boolean => isBound(object) === (state === 'bound')
      count(`pv_collector_${state}_pv_count`, `Number of ${state} PersistentVolumes.`, ['storage_class'], () =>
        volumes()
          .filter(isInState)
          .map(({ spec }) => [spec?.storageClassName ?? '']),
      )
      const labels = ['namespace', 'storage_class', 'volume_attributes_class']
      count(`pv_collector_${state}_pvc_count`, `Number of ${state} PersistentVolumeClaims.`, labels, () =>
        claims()
          .filter(isInState)
          .map((claim) => [claim.metadata.namespace ?? '', classOf(claim), claim.spec?.volumeAttributesClassName ?? '']),
      )
    }
    count('attachdetach_controller_total_volumes', 'Number of attachments, by plugin and state.', ['plugin_name', 'state'], () =>
      this.#attachments(),
    )
    this.#endToEnd = metrics.histogram(
      'volume_operation_total_seconds',
      'Time to provision and bind a volume, or to delete one, in seconds.',
      ['plugin_name', 'operation_name'],
      buckets,
    )
    this.#operations = metrics.histogram(
      'storage_operation_duration_seconds',
      'Time to attach or detach a volume, in seconds.',
      ['volume_plugin', 'operation_name', 'status', 'migrated'],
      buckets,
    )
  }

  observeBinder(view: View): void {
    this.#binder = view
    const provisionerOf = (claim: PersistentVolumeClaim): string | undefined => claim.metadata.annotations?.[storageProvisionerAnnotation]
    timeOperation<PersistentVolumeClaim>(view, resources.persistentVolumeClaims, {
      isRunning: (claim) => provisionerOf(claim) !== undefined && claim.status?.phase === 'Pending',
      ended: (claim, seconds) => isBound(claim) && this.#endToEnd.observe([provisionerOf(claim) ?? '', 'provision'], seconds),
    })
    timeOperation<PersistentVolume>(view, resources.persistentVolumes, {
      isRunning: ({ spec, status }) => spec?.persistentVolumeReclaimPolicy === 'Delete' && status?.phase === 'Released',
      ended: (volume, seconds, isDeleted) => {
        const provisioner = view.lister<StorageClass>(resources.storageClasses).get(classOf(volume))?.provisioner
        if (isDeleted) this.#endToEnd.observe([provisioner ?? 'N/A', 'delete'], seconds)
      },
    })
  }

  /** `desiredDrivers` returns the CSI driver of each attachment that a pod needs. */
  observeAttacher(view: View, desiredDrivers: () => Iterable<string>): void {
    this.#attacher = { view, desiredDrivers }
    const record = ({ spec }: VolumeAttachment, operation: string, isSuccess: boolean, seconds: number): void =>
      this.#operations.observe([csiPlugin(spec?.attacher), operation, isSuccess ? 'success' : 'fail-unknown', 'false'], seconds)
    timeOperation<VolumeAttachment>(view, resources.volumeAttachments, {
      isRunning: ({ metadata, status }) => !status?.attached && !metadata.deletionTimestamp,
      ended: (attachment, seconds) => record(attachment, 'volume_attach', attachment.status?.attached === true, seconds),
    })
    timeOperation<VolumeAttachment>(view, resources.volumeAttachments, {
      isRunning: ({ metadata }) => metadata.deletionTimestamp !== undefined,
      // An attacher that has nothing to do sets no finalizer, so the attachment is removed immediately.
      endsWithEveryDeletion: true,
      ended: (attachment, seconds) => record(attachment, 'volume_detach', true, seconds),
    })
  }

  #attachments(): LabelValues[] {
    if (!this.#attacher) return []
    const { view, desiredDrivers } = this.#attacher
    const attachments = view.lister<VolumeAttachment>(resources.volumeAttachments).list()
    return [
      ...[...desiredDrivers()].map((driver) => [csiPlugin(driver), 'desired_state_of_world']),
      ...attachments.filter(({ status }) => status?.attached).map(({ spec }) => [csiPlugin(spec?.attacher), 'actual_state_of_world']),
    ]
  }
}

interface Operation<T> {
  isRunning(object: T): boolean
  /** Whether a deletion counts as an operation of no duration if the object was never in that state. */
  readonly endsWithEveryDeletion?: boolean
  ended(object: T, seconds: number, isDeleted: boolean): void
}

/** Measures for how long each object stays in the state that `isRunning` describes, until the controller stops. */
function timeOperation<T extends KubeObject>(view: View, resource: GroupVersionResource, operation: Operation<T>): void {
  const { isRunning, endsWithEveryDeletion, ended } = operation
  const startedMs = new Map<string | undefined, number>()
  const observe = (object: T, isDeleted = false): void => {
    const { uid } = object.metadata
    const since = startedMs.get(uid)
    if (!isDeleted && isRunning(object)) return void startedMs.set(uid, since ?? view.clock.monotonic())
    if (since === undefined) return isDeleted && endsWithEveryDeletion ? ended(object, 0, true) : undefined
    startedMs.delete(uid)
    ended(object, (view.clock.monotonic() - since) / 1000, isDeleted)
  }
  const remove = view.informer<T>(resource).addHandler({
    onAdd: (object) => observe(object),
    onUpdate: (object) => observe(object),
    onDelete: (object) => observe(object, true),
  })
  view.signal.addEventListener('abort', remove, { once: true })
}

function isBound({ status }: PersistentVolume | PersistentVolumeClaim): boolean {
  return status?.phase === 'Bound'
}

function pluginOf({ spec }: PersistentVolume): string {
  if (spec?.csi) return csiPlugin(spec.csi.driver)
  const found = Object.entries(inTreePlugins).find(([field]) => spec?.[field as keyof typeof inTreePlugins])
  return found ? `kubernetes.io/${found[1]}` : 'N/A'
}

/** Returns each distinct set of labels with the number of its occurrences. */
function counted(series: readonly LabelValues[]): Iterable<readonly [LabelValues, number]> {
  const counts = new Map<string, readonly [LabelValues, number]>()
  for (const values of series) {
    const key = values.join('\0')
    counts.set(key, [values, (counts.get(key)?.[1] ?? 0) + 1])
  }
  return counts.values()
}
