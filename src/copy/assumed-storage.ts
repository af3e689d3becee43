/** Supplies the StorageClasses that manifests expect from their cluster. */
import { groupBy } from '../api/lists.js'
import { keyOf, type UnknownObject } from '../api/object.js'
import { isDefaultStorageClass } from '../api/newest.js'
import type { StatefulSet } from '../api/types/apps-v1.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../api/types/core-v1.js'
import type { StorageClass } from '../api/types/storage-v1.js'
import { betaStorageClassAnnotation, defaultStorageClassAnnotations } from '../api/well-known.js'
import { migratedProvisioners } from '../controllers/persistent-volume-binder/claim-step.js'
import { type ClusterCopy, type Gap, objectsByKey, objectsOfKind } from './copy.js'
import { podSpecOf } from './seed/templates.js'

type Claim = Partial<PersistentVolumeClaim>

interface AssumedClass {
  readonly name: string
  readonly object: UnknownObject
  /** A sentence for the report. Undefined if no claim uses the class. */
  readonly assumption: string | undefined
}

const defaultClassName = 'assumed-default'
/** The simulated CSI controller derives the topology of a volume from these names. */
const zonalDriver = 'disk.sim.quorate.dev'
const sharedDriver = 'file.sim.quorate.dev'
const noDefaultClass: Gap = {
  kind: 'StorageClass',
  message: 'The source has no default StorageClass, so new claims that name no class stay Pending. Add one, or set storageClassName.',
  reason: { sameAs: 'Kubernetes' },
}

/**
 * Returns the copy with the classes that the claims of its manifests and of `changes` need. It assumes none if the source shows the
 * cluster's classes, and then warns of those that are missing.
 */
export function withAssumedStorage(copy: ClusterCopy, changes: readonly UnknownObject[]): ClusterCopy {
  const { objects, manifests, listedKinds = [], assumptions = [] } = copy
  const all = [...objects, ...manifests, ...changes]
  const wanted = new Set([...manifests, ...changes].flatMap(claimsOf).map(classNameOf))
  // A claim can bind to an existing volume whose class has no object.
  for (const volume of objectsOfKind<PersistentVolume>(all, 'v1', 'PersistentVolume'))
    wanted.delete(volume.spec?.storageClassName || defaultClassName)
  const absent = missingClasses(all)
  const missing = absent.filter(({ name }) => wanted.has(name))
  const showsClasses = !copy.input || listedKinds.includes('StorageClass') || objects.some(({ kind }) => kind === 'StorageClass')
  // A new class would also bind the claims that are Pending in the source.
  const stored = new Set(objectsOfKind<Claim>(objects, 'v1', 'PersistentVolumeClaim').map(classNameOf))
  const assumed = missing.filter(({ name }) => !showsClasses && !stored.has(name))
  const lacksDefault = missing.some((each) => each.name === defaultClassName && !assumed.includes(each))
  // The warning of the files about missing classes no longer applies if all of them are assumed.
  const isComplete = !showsClasses && absent.every((each) => each.name === defaultClassName || assumed.includes(each))
  const classes = assumed.map(({ object }) => object)
  return {
    ...copy,
    manifests: [...classes, ...missingDrivers([...classes, ...all], [...manifests, ...changes]), ...manifests],
    assumptions: [...assumptions, ...assumed.flatMap(({ assumption }) => assumption ?? [])],
    gaps: [...(isComplete ? withoutMissingClasses(copy.gaps) : copy.gaps), ...(lacksDefault ? [noDefaultClass] : [])],
  }
}

/** Returns the gaps without the warning about the classes that the files only refer to. */
export function withoutMissingClasses(gaps: readonly Gap[]): Gap[] {
  return gaps.filter(({ kind, omitted }) => kind !== 'StorageClass' || omitted)
}

/** Returns the default class and the named classes that the objects lack. */
export function missingClasses(objects: readonly UnknownObject[]): AssumedClass[] {
  const existing = objectsByKey(objects, 'storage.k8s.io/v1', 'StorageClass')
  const hasDefault = [...existing.values()].some(isDefaultStorageClass)
  const claimsByClass = groupBy(objects.flatMap(claimsOf), classNameOf)
  const classes: AssumedClass[] = []
  for (const name of new Set([defaultClassName, ...claimsByClass.keys()])) {
    const isDefault = name === defaultClassName
    if (name === '' || existing.has(name) || (isDefault && hasDefault)) continue
    const claims = claimsByClass.get(name)
    // A zonal disk cannot serve such claims, so their class must be a file system.
    const isShared = claims?.every(({ spec }) => spec?.accessModes?.includes('ReadWriteMany'))
    const object = {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name, annotations: { [defaultStorageClassAnnotations[0]]: String(isDefault) } },
      provisioner: isShared ? sharedDriver : zonalDriver,
      volumeBindingMode: 'WaitForFirstConsumer',
    }
    const subject = isDefault ? 'the default StorageClass' : `StorageClass ${name}`
    const reach = isShared ? 'be reachable from every node' : 'stay in the zone of its first pod'
    classes.push({ name, object, assumption: claims && `A new volume of ${subject} is assumed to ${reach}.` })
  }
  return classes
}

/**
 * Returns a CSIDriver for each unknown driver of the manifests' ReadWriteOnce claims. Kubernetes attaches the volumes of such a driver, so
 * each serves one node at a time.
 */
export function missingDrivers(objects: readonly UnknownObject[], manifests: readonly UnknownObject[]): UnknownObject[] {
  const claims = manifests.flatMap(claimsOf).filter(({ spec }) => spec?.accessModes?.includes('ReadWriteOnce'))
  const classNames = new Set(claims.map(classNameOf))
  const isUsed = (each: StorageClass): boolean =>
    classNames.has(keyOf(each)) || (isDefaultStorageClass(each) && classNames.has(defaultClassName))
  const classes = objectsOfKind<StorageClass>(objects, 'storage.k8s.io/v1', 'StorageClass').filter(isUsed)
  const volumes = objectsOfKind<PersistentVolume>(objects, 'v1', 'PersistentVolume')
  const driversOf = (some: readonly PersistentVolume[]): string[] => some.flatMap(({ spec }) => spec?.csi?.driver ?? [])
  const names = new Set([
    ...classes.map(({ provisioner }) => migratedProvisioners[provisioner] ?? provisioner),
    ...(claims.length > 0 ? driversOf(volumes) : []),
  ])
  // An export shows whether the driver of its volumes attaches them.
  const known = new Set([
    ...objectsByKey(objects, 'storage.k8s.io/v1', 'CSIDriver').keys(),
    ...driversOf(volumes.filter(({ metadata }) => metadata.uid)),
  ])
  return [...names]
    .filter((name) => name && !name.includes('/') && !known.has(name))
    .map((name) => ({ apiVersion: 'storage.k8s.io/v1', kind: 'CSIDriver', metadata: { name }, spec: { attachRequired: true } }))
}

function claimsOf(object: UnknownObject): Claim[] {
  if (object.kind === 'PersistentVolumeClaim') return [object as Claim]
  const templates = (object as StatefulSet).spec?.volumeClaimTemplates ?? []
  const ephemeral = podSpecOf(object)?.volumes?.map((volume) => volume?.ephemeral?.volumeClaimTemplate) ?? []
  return [...templates, ...ephemeral].filter(Boolean) as Claim[]
}

function classNameOf({ metadata, spec }: Claim): string {
  return metadata?.annotations?.[betaStorageClassAnnotation] ?? spec?.storageClassName ?? defaultClassName
}
