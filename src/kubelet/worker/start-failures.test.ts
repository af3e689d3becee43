import { expect, test } from 'vitest'
import type { StartFailure } from './pod-record.js'
import { RuntimeError } from '../runtime.js'
import { imageAppeared, sandboxFailure, startFailed } from './start-failures.js'

const waits = (reason: string) => {
  let failure: StartFailure | undefined
  return Array.from({ length: 7 }, () => {
    failure = startFailed(failure, { reason, message: '' }, 0)
    return failure.retryAtMs / 1000
  })
}

test('image pulls back off exponentially, and other failures are retried every ten seconds', () => {
  expect(waits('ErrImagePull')).toEqual([10, 20, 40, 80, 160, 300, 300])
  for (const reason of ['CreateContainerConfigError', 'FailedCreatePodSandBox', 'NetworkNotReady'])
    expect(waits(reason)).toEqual([10, 10, 10, 10, 10, 10, 10])
})

test('an imported image ends the backoff, unless the pull policy is Always', () => {
  const failure = (more: object = {}) => startFailed(undefined, { reason: 'ErrImagePull', message: '', ...more }, 0)
  const came = (image: string, imagePullPolicy: 'Always' | 'IfNotPresent' = 'IfNotPresent', more: object = {}) =>
    imageAppeared(failure(more), { name: 'c', image, imagePullPolicy }, () => [
      { names: ['docker.io/library/app:latest', 'reg:5000/b:1'], sizeBytes: 1 },
    ])
  expect([came('app'), came('docker.io/library/app:latest'), came('reg:5000/b:1')]).toEqual([true, true, true])
  expect([came('app:2'), came('b:1'), came('App'), came('app', 'Always')]).toEqual([false, false, false, false])
  // The image was already present, so the registry must still verify the pod's credentials.
  expect(came('app', 'IfNotPresent', { hadImage: true })).toBe(false)
  expect(came('app', 'IfNotPresent', { reason: 'CreateContainerError' })).toBe(false)
})

test('volume and claim errors are reported unchanged, and a pending attachment has no event', () => {
  const told = (reason: string) => sandboxFailure(new RuntimeError(reason, 'why'))
  expect(told('FailedMount')).toMatchObject({ reason: 'FailedMount', message: 'why', needsEvent: true })
  expect(told('FailedPrepareDynamicResources')).toMatchObject({ message: 'why', needsEvent: true })
  expect(told('VolumeNotAttached')).toMatchObject({ needsEvent: false })
  const other = { reason: 'FailedCreatePodSandBox', message: 'Failed to create pod sandbox: why', needsEvent: true }
  expect([told('anything'), sandboxFailure(new Error('why'))]).toEqual([other, other])
})
