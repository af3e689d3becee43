import { describe, expect, it } from 'vitest'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import {
  bindCompletedAnnotation,
  boundByControllerAnnotation,
  provisionedByAnnotation,
  selectedNodeAnnotation,
} from '../../api/well-known.js'
import { boundStatus, claimBoundTo, volumeBoundTo, volumeUnbound } from './binding.js'
import { claimStep, type ClaimContext } from './claim-step.js'
import { findBestMatchForClaim, checkVolumeSatisfyClaim } from './matching.js'
import { reclaim, volumeStep } from './volume-step.js'

type VolumeSpec = NonNullable<PersistentVolume['spec']>
type ClaimSpec = NonNullable<PersistentVolumeClaim['spec']>
const volume = (name: string, storage: string, more: VolumeSpec = {}, annotations: Record<string, string> = {}): PersistentVolume => ({
  metadata: { name, labels: { name }, ...(Object.keys(annotations).length ? { annotations } : {}) },
  spec: {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'c',
    volumeMode: 'Filesystem',
    capacity: { storage },
    hostPath: { path: '/tmp/x' },
    ...more,
  },
  status: { phase: 'Available' },
})
const claim = (storage: string, more: ClaimSpec = {}, annotations: Record<string, string> = {}): PersistentVolumeClaim => ({
  metadata: { namespace: 'ns', name: 'claim', uid: 'u', annotations },
  spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'c', volumeMode: 'Filesystem', resources: { requests: { storage } }, ...more },
  status: { phase: 'Pending' },
})
const reserved = { claimRef: { namespace: 'ns', name: 'claim' } }
const best = (of: PersistentVolumeClaim, ...volumes: PersistentVolume[]) => findBestMatchForClaim(of, volumes, false)?.metadata.name

describe('the volume for a claim', () => {
  it('is the smallest that is large enough', () => {
    expect(best(claim('3Gi'), volume('1', '1Gi'), volume('10', '10Gi'), volume('5', '5Gi'))).toBe('5')
    expect(best(claim('1024Mi'), volume('1', '1Gi'))).toBe('1')
  })
  it('has the access modes asked for, and no more than needed', () => {
    const many = volume('many', '1Gi', { accessModes: ['ReadWriteOnce', 'ReadWriteMany'] })
    expect(best(claim('1Gi'), many, volume('one', '9Gi'))).toBe('one')
    expect(best(claim('1Gi', { accessModes: ['ReadWriteMany'] }), many, volume('one', '9Gi'))).toBe('many')
  })
  it('matches its class, volume mode and selector, and is available and not terminating', () => {
    const ending = volume('x', '1Gi')
    ending.metadata.deletionTimestamp = '2026-01-01T00:00:00Z'
    const released: PersistentVolume = { ...volume('x', '1Gi'), status: { phase: 'Released' } }
    const unfit = [ending, released, volume('x', '1Gi', { storageClassName: 'd' }), volume('x', '1Gi', { volumeMode: 'Block' })]
    for (const each of [...unfit, volume('x', '1Gi', { claimRef: { namespace: 'ns', name: 'other' } })])
      expect(best(claim('1Gi'), each)).toBeUndefined()
    expect(best(claim('1Gi', { selector: { matchLabels: { name: 'b' } } }), volume('a', '1Gi'), volume('b', '5Gi'))).toBe('b')
  })
  it('is the one that was reserved for it, if that is large enough', () => {
    expect(best(claim('1Gi'), volume('small', '1Gi'), volume('mine', '9Gi', reserved))).toBe('mine')
    expect(best(claim('1Gi'), volume('small', '1Gi'), volume('mine', '1Mi', reserved))).toBe('small')
  })
  it('must satisfy the claim even if the claim names it', () => {
    expect(checkVolumeSatisfyClaim(volume('v', '1Gi'), claim('2Gi'))).toBe('requested PV is too small')
    expect(checkVolumeSatisfyClaim(volume('v', '1Gi', { storageClassName: '' }), claim('1Gi'))).toBe('storageClassName does not match')
    expect(checkVolumeSatisfyClaim(volume('v', '1Gi', { volumeMode: 'Block' }), claim('1Gi'))).toBe('incompatible volumeMode')
    expect(checkVolumeSatisfyClaim(volume('v', '1Gi', { accessModes: ['ReadOnlyMany'] }), claim('1Gi'))).toBe('incompatible accessMode')
    expect(checkVolumeSatisfyClaim(volume('v', '1Gi'), claim('1Gi'))).toBeUndefined()
  })
})

describe('a claim', () => {
  const storageClass = (provisioner: string, volumeBindingMode: StorageClass['volumeBindingMode'] = 'Immediate'): StorageClass => ({
    metadata: { name: 'c' },
    provisioner,
    volumeBindingMode,
  })
  const empty: ClaimContext = {
    named: undefined,
    candidates: [],
    storageClass: undefined,
    defaultClass: undefined,
    unscheduledPods: [],
    provisions: true,
    provisionsHostPaths: false,
  }
  const step = (of: PersistentVolumeClaim, world: Partial<ClaimContext> = {}) => claimStep(of, { ...empty, ...world })
  const outcome = (of: PersistentVolumeClaim, world: Partial<ClaimContext> = {}) => {
    const next = step(of, world)
    return [next.do, 'event' in next ? next.event?.reason : undefined]
  }

  it('binds only to a pre-bound volume while it waits for its first consumer', () => {
    const late = storageClass('example.com/p', 'WaitForFirstConsumer')
    expect(outcome(claim('1Gi'), { storageClass: late, candidates: [volume('v', '1Gi')] })).toEqual(['wait', 'WaitForFirstConsumer'])
    expect(outcome(claim('1Gi'), { storageClass: late, unscheduledPods: ['p'] })).toEqual(['wait', 'WaitForPodScheduled'])
    expect(step(claim('1Gi'), { storageClass: late, candidates: [volume('v', '1Gi', reserved)] }).do).toBe('bind')
    const chosen = claim('1Gi', {}, { [selectedNodeAnnotation]: 'n' })
    expect(step(chosen, { storageClass: late })).toEqual({ do: 'provision', provisioner: 'example.com/p' })
  })
  it('is left to the provisioner of its class', () => {
    expect(step(claim('1Gi'), { storageClass: storageClass('example.com/p') })).toEqual({ do: 'provision', provisioner: 'example.com/p' })
    expect(step(claim('1Gi'), { storageClass: storageClass('kubernetes.io/gce-pd') })).toMatchObject({
      provisioner: 'pd.csi.storage.gke.io',
    })
    expect(outcome(claim('1Gi'), { storageClass: storageClass('kubernetes.io/no-provisioner') })).toEqual(['wait', 'ProvisioningFailed'])
    expect(outcome(claim('1Gi'))).toEqual(['wait', 'ProvisioningFailed'])
    const hostPath = storageClass('kubernetes.io/host-path')
    expect(outcome(claim('1Gi'), { storageClass: hostPath })).toEqual(['wait', 'ProvisioningFailed'])
    expect(step(claim('1Gi'), { storageClass: hostPath, provisionsHostPaths: true }).do).toBe('provision')
    expect(outcome(claim('1Gi'), { storageClass: storageClass('example.com/p'), provisions: false })).toEqual(['wait', undefined])
  })
  it('without a class gets the default one, unless it asks for none (KEP-3333)', () => {
    const { storageClassName: _, ...spec } = claim('1Gi').spec ?? {}
    const classless = { ...claim('1Gi'), spec }
    expect(step(classless, { defaultClass: storageClass('p') })).toEqual({ do: 'use-class', name: 'c' })
    expect(outcome(classless)).toEqual(['wait', 'FailedBinding'])
    expect(outcome(claim('1Gi', { storageClassName: '' }), { defaultClass: storageClass('p') })).toEqual(['wait', 'FailedBinding'])
  })
  it('that names a volume waits for that one', () => {
    const naming = claim('1Gi', { volumeName: 'v' })
    expect(outcome(naming)).toEqual(['wait', undefined])
    expect(step(naming, { named: volume('v', '1Gi') }).do).toBe('bind')
    expect(outcome(naming, { named: volume('v', '1Mi') })).toEqual(['wait', 'VolumeMismatch'])
    expect(outcome(naming, { named: volume('v', '1Gi', { claimRef: { namespace: 'ns', name: 'other' } }) })).toEqual([
      'wait',
      'FailedBinding',
    ])
  })
  it('that was bound is lost with its volume', () => {
    const bound = claim('1Gi', { volumeName: 'v' }, { [bindCompletedAnnotation]: 'yes' })
    expect(outcome(bound)).toEqual(['lose', 'ClaimLost'])
    expect(outcome(claim('1Gi', {}, { [bindCompletedAnnotation]: 'yes' }))).toEqual(['lose', 'ClaimLost'])
    expect(outcome(bound, { named: volume('v', '1Gi', { claimRef: { namespace: 'ns', name: 'other', uid: 'o' } }) })).toEqual([
      'lose',
      'ClaimMisbound',
    ])
    expect(step(bound, { named: volume('v', '1Gi') }).do).toBe('bind')
  })
})

describe('binding references', () => {
  it('are annotated if the controller set them', () => {
    const bound = volumeBoundTo(volume('v', '1Gi'), claim('1Gi'))
    expect([bound?.spec?.claimRef?.uid, bound?.metadata.annotations]).toEqual(['u', { [boundByControllerAnnotation]: 'yes' }])
    expect(volumeBoundTo(volume('v', '1Gi', reserved), claim('1Gi'))?.metadata.annotations).toBeUndefined()
    expect(bound && volumeBoundTo(bound, claim('1Gi'))).toBeUndefined()
    expect(Object.keys(claimBoundTo(claim('1Gi'), volume('v', '1Gi'))?.metadata.annotations ?? {})).toEqual([
      boundByControllerAnnotation,
      bindCompletedAnnotation,
    ])
    expect(Object.keys(claimBoundTo(claim('1Gi', { volumeName: 'v' }), volume('v', '1Gi'))?.metadata.annotations ?? {})).toEqual([
      bindCompletedAnnotation,
    ])
  })
  it('are removed on unbind if the controller set them, and otherwise lose only the UID', () => {
    const bound = volumeBoundTo(volume('v', '1Gi'), claim('1Gi'))
    expect(bound && volumeUnbound(bound).spec?.claimRef).toBeUndefined()
    const byUser = volumeBoundTo(volume('v', '1Gi', reserved), claim('1Gi'))
    expect(byUser && volumeUnbound(byUser).spec?.claimRef).toMatchObject({ name: 'claim', namespace: 'ns' })
    expect(byUser && volumeUnbound(byUser).spec?.claimRef?.uid).toBeUndefined()
  })
})

describe('a volume', () => {
  const at = { claimRef: { namespace: 'ns', name: 'claim', uid: 'u' } }
  it('is available while free or reserved by name, bound when its claim points back, released when that is gone', () => {
    expect(volumeStep(volume('v', '1Gi'), undefined)).toEqual({ do: 'set-phase', phase: 'Available' })
    expect(volumeStep(volume('v', '1Gi', reserved), undefined)).toEqual({ do: 'set-phase', phase: 'Available' })
    expect(volumeStep(volume('v', '1Gi', at), claim('1Gi', { volumeName: 'v' }))).toEqual({ do: 'set-phase', phase: 'Bound' })
    expect(volumeStep(volume('v', '1Gi', at), claim('1Gi'))).toEqual({ do: 'wake-claim' })
    expect(volumeStep(volume('v', '1Gi', at), undefined)).toEqual({ do: 'release' })
  })
  it('is unbound if its claim is bound elsewhere, or released if it was provisioned for that claim', () => {
    const elsewhere = claim('1Gi', { volumeName: 'w' })
    expect(volumeStep(volume('v', '1Gi', at), elsewhere)).toEqual({ do: 'unbind' })
    const made = volume('v', '1Gi', { ...at, persistentVolumeReclaimPolicy: 'Delete' }, { [provisionedByAnnotation]: 'example.com/p' })
    expect(volumeStep(made, elsewhere)).toEqual({ do: 'release' })
  })
  it('is kept, deleted or scrubbed as its policy says', () => {
    const policy = (persistentVolumeReclaimPolicy: VolumeSpec['persistentVolumeReclaimPolicy'], more: VolumeSpec = {}, made?: string) =>
      reclaim(volume('v', '1Gi', { persistentVolumeReclaimPolicy, ...more }, made ? { [provisionedByAnnotation]: made } : {}))
    const nfs = { hostPath: undefined, nfs: { server: 's', path: '/' } } as unknown as VolumeSpec
    expect(policy('Retain').do).toBe('keep')
    expect(policy('Delete').do).toBe('delete')
    expect(policy('Delete', {}, 'example.com/p').do).toBe('keep')
    // The CSI driver deletes a CSI volume, even a manually created one.
    expect(policy('Delete', { csi: { driver: 'd', volumeHandle: 'h' } }).do).toBe('keep')
    expect(policy('Delete', { hostPath: { path: '/data' } })).toMatchObject({ do: 'fail', reason: 'VolumeFailedDelete' })
    expect(policy('Delete', nfs)).toMatchObject({ do: 'fail', reason: 'VolumeFailedDelete' })
    expect(policy('Recycle', nfs).do).toBe('recycle')
    expect(policy('Recycle', { hostPath: undefined } as unknown as VolumeSpec)).toMatchObject({ do: 'fail', reason: 'VolumeFailedRecycle' })
  })
})

describe('a PV whose file system was not expanded yet', () => {
  it.each([
    ['1Gi', '1Gi'],
    ['no quantity', '6Gi'],
  ])('with the earlier size "%s" gives a new PVC the capacity %s', (before, storage) => {
    const expanded = volume('v', '6Gi', {}, { 'volume.alpha.kubernetes.io/pre-resize-capacity': before })
    expect(boundStatus(claim('6Gi'), expanded).capacity).toEqual({ storage })
  })
})
