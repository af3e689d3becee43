import { expect, it } from 'vitest'
import type { NodeSystemInfo } from '../../api/types/core-v1.js'
import { statusOfNode } from './node-object.js'

const declared = (gatedFeatures?: string[]) =>
  statusOfNode({ name: 'n', ips: [], capacity: {}, info: {} as NodeSystemInfo, gatedFeatures }, undefined, 0).declaredFeatures

it('declares the default features of Kubernetes, and a gated one in its sorted place', () => {
  const defaults = [
    'DRAOptionalNodeOperations',
    'ExtendWebSocketsToKubelet',
    'InPlacePodLevelResourcesVerticalScaling',
    'InPlacePodVerticalScalingInitContainers',
    'InPlacePodVerticalScalingMemoryBackedVolumes',
    'RestartAllContainersOnContainerExits',
  ]
  expect(declared()).toEqual(defaults)
  expect(declared(['PodCertificateMLDSA'])).toEqual(defaults.toSpliced(-1, 0, 'PodCertificateMLDSA'))
})
