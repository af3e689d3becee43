/** Finds the volumes whose in-tree plugins the target version no longer has. */
import { keyOf } from '../../api/object.js'
import { removedVolumes } from '../../api/removals/removals.js'
import type { PersistentVolume } from '../../api/types/core-v1.js'
import type { CSINode, StorageClass } from '../../api/types/storage-v1.js'
import { migratedProvisioners } from '../../controllers/persistent-volume-binder/claim-step.js'
import { objectsOfKind } from '../../copy/copy.js'
import type { Named } from '../../copy/version-facts.js'
import { type CheckResult, combined, unproven } from './result.js'
import { instancesOf, type Survey } from './survey.js'
import type { Target } from './target.js'

/** The provisioner of each type that a CSI driver takes over, and the minor version that enabled its CSIMigration gate by default. */
const migrations: ReadonlyMap<string, { readonly provisioner: string; readonly minor: number }> = new Map([
  ['awsElasticBlockStore', { provisioner: 'kubernetes.io/aws-ebs', minor: 23 }],
  ['azureDisk', { provisioner: 'kubernetes.io/azure-disk', minor: 23 }],
  ['azureFile', { provisioner: 'kubernetes.io/azure-file', minor: 24 }],
  ['cinder', { provisioner: 'kubernetes.io/cinder', minor: 21 }],
  ['gcePersistentDisk', { provisioner: 'kubernetes.io/gce-pd', minor: 23 }],
  ['portworxVolume', { provisioner: 'kubernetes.io/portworx-volume', minor: 31 }],
  ['vsphereVolume', { provisioner: 'kubernetes.io/vsphere-volume', minor: 25 }],
])

interface Use extends Named {
  /** The field of the volume's source, such as "rbd". */
  readonly type: string
}

export function checkVolumes(survey: Survey, target: Target): CheckResult {
  const drivers = driversOf(survey)
  const oldest = instancesOf('kubelet', survey)[0]?.minor
  return combined(
    usesIn(survey).map(({ subject, namespace, type }): CheckResult => {
      const named = { check: 'volume', subject: `${subject} (${type})`, namespace } as const
      const removed = removedVolumes.get(type)
      if (removed !== undefined && removed <= target.minor) {
        const fix =
          type === 'gitRepo' ? 'Clone into an emptyDir with an init container.' : 'Move the data to a volume of a CSI driver first.'
        return { incompatibilities: [{ ...named, reason: `Volumes of the type ${type} stop working in v1.${removed}.`, fix }] }
      }
      const migration = migrations.get(type)
      const driver = migratedProvisioners[migration?.provisioner ?? '']
      if (!migration || !driver || migration.minor > target.minor || drivers.has(driver)) return {}
      const reason = `Volumes of the type ${type} need the CSI driver ${driver} from v1.${migration.minor}, and the source does not show it.`
      const found = [{ ...named, reason, fix: 'Install that driver first, or add its CSIDriver object to the source.' }]
      // Without a version, the upgrade is assumed to start at the previous minor version.
      if (oldest === undefined) return { warnings: target.minor === migration.minor ? found.map(unproven) : found }
      // If the cluster is past that version, the driver is more likely missing from the source than from the cluster.
      return oldest < migration.minor ? { incompatibilities: found } : { warnings: found }
    }),
  )
}

function usesIn({ workloads, objects }: Survey): Use[] {
  const typesOf = (sources: readonly object[]): string[] =>
    [...new Set(sources.flatMap(Object.keys))].filter((type) => removedVolumes.has(type) || migrations.has(type))
  const ofWorkloads = workloads.flatMap(({ subject, namespace, spec }) =>
    typesOf(spec.volumes ?? []).map((type) => ({ subject, namespace, type })),
  )
  const volumes = objectsOfKind<PersistentVolume>(objects, 'v1', 'PersistentVolume').filter(({ status }) => status?.phase !== 'Released')
  const ofVolumes = volumes.flatMap((volume) => {
    // The claim has a stable name and a namespace, which its volume lacks.
    const { namespace, name } = volume.spec?.claimRef ?? {}
    const subject = name ? `PersistentVolumeClaim ${namespace}/${name}` : `PersistentVolume ${keyOf(volume)}`
    return typesOf([volume.spec ?? {}]).map((type) => ({ subject, namespace, type }))
  })
  const ofClasses = objectsOfKind<StorageClass>(objects, 'storage.k8s.io/v1', 'StorageClass').flatMap((each) => {
    const type = [...removedVolumes.keys()].find((field) => each.provisioner?.replace('-', '') === `kubernetes.io/${field.toLowerCase()}`)
    return type ? { subject: `StorageClass ${keyOf(each)}`, type } : []
  })
  return [...ofWorkloads, ...ofVolumes, ...ofClasses]
}

function driversOf({ objects }: Survey): Set<string> {
  const registered = objectsOfKind<CSINode>(objects, 'storage.k8s.io/v1', 'CSINode').flatMap(({ spec }) => spec?.drivers ?? [])
  return new Set([...registered.map(({ name }) => name), ...objects.filter(({ kind }) => kind === 'CSIDriver').map(keyOf)])
}
