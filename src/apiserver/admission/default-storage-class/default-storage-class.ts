import { newestDefault } from '../../../api/newest.js'
import type { PersistentVolumeClaim } from '../../../api/types/core-v1.js'
import type { StorageClass } from '../../../api/types/storage-v1.js'
import { betaStorageClassAnnotation, defaultStorageClassAnnotations } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionPlugin } from '../admission.js'
import { type AdmissionDeps, on } from '../plugin.js'

/** Sets the default StorageClass on a PVC that has none. An empty string explicitly requests no class. */
export function defaultStorageClass({ access }: AdmissionDeps): AdmissionPlugin {
  const classes = access.lister<StorageClass>(resources.storageClasses)
  return {
    name: 'DefaultStorageClass',
    handles: on(['CREATE'], 'persistentvolumeclaims'),
    mutate({ object }) {
      const claim = object as unknown as PersistentVolumeClaim
      const named = claim.spec?.storageClassName ?? claim.metadata.annotations?.[betaStorageClassAnnotation]
      if (named !== undefined) return
      const found = newestDefault(classes.list(), defaultStorageClassAnnotations)
      if (found?.metadata.name) claim.spec = { ...claim.spec, storageClassName: found.metadata.name }
    },
  }
}
