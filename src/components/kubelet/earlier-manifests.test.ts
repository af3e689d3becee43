import { expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { withCurrentFlags } from './earlier-manifests.js'

function flagsOf(image: string, ...flags: string[]): string[] | undefined {
  const pod = { metadata: {}, spec: { containers: [{ name: 'main', image: `quorate/${image}`, command: ['program', ...flags] }] } }
  return withCurrentFlags(pod, silentLogger).spec?.containers[0]?.command?.slice(1)
}

it.each(['v1.36.0_quorate.0.1.0', 'v1.37.0_quorate.0.6.0'])('drops only the settings that %s ignored', (tag) => {
  const gates = '--feature-gates=ComponentSLIs=true,NodeSwap=true,APIServerIdentity=false,kube:HPAScaleToZero=F,PodsAPI=true,Typo=true'
  expect(flagsOf(`kube-apiserver:${tag}`, gates, '--v=2')).toEqual([
    '--feature-gates=APIServerIdentity=false,PodsAPI=true,Typo=true',
    '--v=2',
  ])
  expect(flagsOf(`kube-controller-manager:${tag}`, '--feature-gates=ComponentSLIs=true', '--concurrent-service-syncs=1')).toEqual([])
})

it('drops only an unknown log format', () => {
  expect(flagsOf('kube-scheduler:v1.37.0_quorate.0.6.0', '--logging-format=xml', '--logging-format=json')).toEqual([
    '--logging-format=json',
  ])
})

it('leaves a new manifest unchanged, whatever its tag', () => {
  const containers = [{ name: 'main', image: 'quorate/kube-scheduler:v1.37.0_quorate.0.6.0', command: ['program', '--config=/a'] }]
  const pod = { metadata: { annotations: { 'quorate.dev/current-flags': 'true' } }, spec: { containers } }
  expect(withCurrentFlags(pod, silentLogger)).toEqual(pod)
})

it('lets an earlier scheduler keep its configuration file', () => {
  expect(flagsOf('kube-scheduler:v1.37.0_quorate.0.6.0', '--config=/a')).toEqual(['--config=/a', '--permissive-config=true'])
  expect(flagsOf('kube-scheduler:v1.37.0_quorate.0.6.0', '--v=2')).toEqual(['--v=2'])
  expect(flagsOf('kube-apiserver:v1.37.0_quorate.0.6.0', '--config=/a')).toEqual(['--config=/a'])
})

it('lets an earlier API server keep api/all=true', () => {
  const all = '--runtime-config=api/all=true'
  expect(flagsOf('kube-apiserver:v1.37.0_quorate.0.6.0', all)).toEqual([all, '--permissive-config=true'])
})

it.each(['v1.37.0_quorate.0.7.0', 'v1.37.0_quorate.0.10.0', 'v1.36.0'])('leaves a manifest with the tag %s unchanged', (tag) => {
  const flags = ['--feature-gates=ComponentSLIs=true', '--config=/a']
  expect(flagsOf(`kube-scheduler:${tag}`, ...flags)).toEqual(flags)
})

it('drops the gates of Kubernetes v1.37 only from a manifest of that version', () => {
  const gates = '--feature-gates=NodeSwap=true,WatchList=false,H2CContainerProbe=false,ComponentSLIs=true'
  const containers = [{ name: 'main', image: 'quorate/kube-apiserver:v1.37.0_quorate.0.6.0', command: [gates] }]
  const pod = { metadata: { annotations: { 'quorate.dev/current-flags': 'true' } }, spec: { containers } }
  expect(withCurrentFlags(pod, silentLogger).spec?.containers[0]?.command).toEqual(['--feature-gates=ComponentSLIs=true'])
  expect(flagsOf('kube-apiserver:v1.38.0_quorate.0.6.0', gates)).toEqual([gates])
})
