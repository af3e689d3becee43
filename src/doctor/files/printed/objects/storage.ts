/** Reads PVCs, PersistentVolumes, StorageClasses and ConfigMaps from their descriptions and rows. */
import type { Row } from '../text/table.js'
import { Fields } from './fields.js'
import { phaseState, type Shown } from './printed-object.js'

const accessModes: Readonly<Record<string, string>> = {
  RWO: 'ReadWriteOnce',
  ROX: 'ReadOnlyMany',
  RWX: 'ReadWriteMany',
  RWOP: 'ReadWriteOncePod',
}

function sharedSpec(fields: Fields): object {
  const modes = fields.value('Access Modes')?.split(',')
  return {
    storageClassName: fields.value('StorageClass'),
    volumeMode: fields.value('VolumeMode'),
    accessModes: modes?.flatMap((mode) => accessModes[mode] ?? []),
  }
}

/** A description has neither the request nor the selector of a PVC, and has its access modes only once it is bound. */
export function describedClaim(lines: readonly string[]): Shown {
  const fields = Fields.of(lines)
  const phase = fields.value('Status')
  return { spec: { ...sharedSpec(fields), volumeName: fields.value('Volume') }, status: { phase }, ...phaseState(phase, /^Bound$/) }
}

export const listedClaim = ({ cells }: Row): Shown => ({ status: { phase: cells.STATUS }, ...phaseState(cells.STATUS, /^Bound$/) })

export function describedVolume(lines: readonly string[]): Shown {
  const fields = Fields.of(lines)
  const [namespace, name] = fields.value('Claim')?.split('/') ?? []
  const phase = fields.value('Status')
  return {
    spec: {
      ...sharedSpec(fields),
      capacity: { storage: fields.value('Capacity') },
      persistentVolumeReclaimPolicy: fields.value('Reclaim Policy'),
      claimRef: name ? { namespace, name } : undefined,
    },
    status: { phase, message: fields.value('Message') },
    ...phaseState(phase, /^(?:Bound|Available|Released)$/),
  }
}

export function describedStorageClass(lines: readonly string[]): Shown {
  const fields = Fields.of(lines)
  const annotations = { 'storageclass.kubernetes.io/is-default-class': String(fields.value('IsDefaultClass') === 'Yes') }
  return {
    metadata: { annotations },
    others: { provisioner: fields.value('Provisioner'), volumeBindingMode: fields.value('VolumeBindingMode') },
  }
}

/** Each key is underlined, and its value follows. */
export function describedConfigMap(lines: readonly string[]): Shown {
  const data = lines.slice(0, lines.includes('BinaryData') ? lines.lastIndexOf('BinaryData') : undefined)
  const keys = new Fields(data, (_, next) => next === '----').all
  return { others: { data: Object.fromEntries(keys.map(({ name, lines: value }) => [name, value.slice(1).join('\n').trim()])) } }
}
