import { expect, it } from 'vitest'
import { defaultPodSpec } from '../defaulting/pod.js'
import type { HTTPGetAction, PodSpec } from '../types/core-v1.js'
import { keepAbsentHttpProtocols } from './http-protocols.js'

function spec(protocol?: HTTPGetAction['protocol']): PodSpec {
  const handler = () => ({ httpGet: { port: 80, ...(protocol ? { protocol } : {}) } })
  return { containers: [{ name: 'c', livenessProbe: handler(), lifecycle: { preStop: handler() } }] }
}

it('defaults the protocol in a pod, but not in a template', () => {
  const [pod, template] = [spec(), spec()]
  defaultPodSpec(pod, true)
  defaultPodSpec(template)
  expect(pod).toMatchObject(spec('HTTP1'))
  expect(JSON.stringify(template)).not.toContain('HTTP1')
})

it.each([
  ['HTTP1', undefined, undefined],
  ['HTTP2', undefined, 'HTTP2'],
  ['HTTP1', 'HTTP1', 'HTTP1'],
  ['HTTP1', 'HTTP2', 'HTTP1'],
] as const)('an update to %s of a stored %s has %s', (sent, stored, expected) => {
  const updated = spec(sent)
  keepAbsentHttpProtocols(updated, spec(stored))
  expect(updated).toEqual(spec(expected))
})
