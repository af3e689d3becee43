/**
 * Protects VolumeAttributesClasses in use from deletion (KEP-3751). It removes the kubernetes.io/vac-protection finalizer from a
 * terminating class only when no PV uses it and no PVC has it as its requested, current or target class.
 */
import { keyOf } from '../../api/object.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { VolumeAttributesClass } from '../../api/types/storage-v1.js'
import { resources } from '../../client/resources.js'
import { finalizerStep, writeFinalizers } from '../common/finalizers.js'
import type { Controller } from '../controller.js'

const finalizer = 'kubernetes.io/vac-protection'
const classIndex = 'volumeAttributesClass'

export function volumeAttributesClassProtectionController(): Controller {
  return {
    name: 'volumeattributesclass-protection-controller',
    workers: 1,
    watches: [
      { resource: resources.volumeAttributesClasses, toKeys: (object, _view, change) => (change === 'delete' ? [] : [keyOf(object)]) },
      // Only an update or a deletion can make a class unused.
      { resource: resources.persistentVolumes, toKeys: (object, _view, change) => (change === 'add' ? [] : classesOfVolume(object)) },
      { resource: resources.persistentVolumeClaims, toKeys: (object, _view, change) => (change === 'add' ? [] : classesOfClaim(object)) },
    ],
    start(view) {
      view.informer<PersistentVolume>(resources.persistentVolumes).addIndex(classIndex, classesOfVolume)
      view.informer<PersistentVolumeClaim>(resources.persistentVolumeClaims).addIndex(classIndex, classesOfClaim)
    },
    async reconcile(key, view) {
      const found = view.lister<VolumeAttributesClass>(resources.volumeAttributesClasses).get(key)
      if (!found) return
      const users = [resources.persistentVolumes, resources.persistentVolumeClaims]
      const next = finalizerStep(found, finalizer, () => users.some((each) => view.lister(each).by(classIndex, key).length > 0))
      if (next) await writeFinalizers(view.client, resources.volumeAttributesClasses, found, next)
    },
  }
}

function classesOfVolume({ spec }: PersistentVolume): readonly string[] {
  return spec?.volumeAttributesClassName ? [spec.volumeAttributesClassName] : []
}

function classesOfClaim({ spec, status }: PersistentVolumeClaim): readonly string[] {
  const names = [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ]
  return [...new Set(names.filter((name) => name !== undefined && name !== ''))] as string[]
}
