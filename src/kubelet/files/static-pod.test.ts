import { expect, it } from 'vitest'
import { staticPodOf } from './static-pod.js'

function uidWith(protocol: string | undefined): string | undefined {
  const containers = [{ name: 'c', image: 'i', livenessProbe: { httpGet: { port: 80, protocol } } }]
  const manifest = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec: { containers } })
  return staticPodOf(manifest, { nodeName: 'n', file: '/m/p.yaml', seenAtMs: 0 }).metadata.uid
}

it('gives a pod with an HTTP probe the UID that earlier releases gave it', () => {
  expect(uidWith(undefined)).toBe('fffca228a4a048679705eaa5edcc9947')
  expect(uidWith('HTTP2')).not.toBe(uidWith(undefined))
})
