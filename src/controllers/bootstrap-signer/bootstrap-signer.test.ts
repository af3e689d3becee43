import { flattenedVerify } from 'jose'
import { afterEach, describe, expect, it, vi } from 'vitest'
import type { ConfigMap, Secret } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { bootstrapSignerController } from './bootstrap-signer.js'
import { detachedSignature } from './detached-signature.js'

describe('a detached signature', () => {
  it('is verified by another library, with the content put back', async () => {
    const [header = '', , signature = ''] = (await detachedSignature('hello', { id: 'abcdef', secret: '0123456789abcdef' })).split('.')
    const payload = Buffer.from('hello').toString('base64url')
    const secret = new TextEncoder().encode('0123456789abcdef')
    const { protectedHeader } = await flattenedVerify({ protected: header, payload, signature }, secret)
    expect(protectedHeader).toEqual({ alg: 'HS256', kid: 'abcdef' })
  })
})

describe('bootstrap-signer-controller', () => {
  let running: TestControllers | undefined
  afterEach(() => running?.stop())

  it('signs cluster-info with each signing token, and removes the signatures of expired or deleted tokens', async () => {
    const clock = new VirtualClock()
    const timer = vi.spyOn(clock, 'timer')
    running = await runTestControllers({ controllers: [bootstrapSignerController()], clock })
    const { client, eventually, get } = running
    const secrets = client.resource<Secret>(resources.secrets)
    const make = (id: string, more: Record<string, string>) =>
      secrets.create({
        metadata: { namespace: 'kube-system', name: `bootstrap-token-${id}` },
        type: 'bootstrap.kubernetes.io/token',
        stringData: { 'token-id': id, 'token-secret': '0123456789abcdef', ...more },
      })
    // Signing is asynchronous, so the controller can look idle before it writes.
    const expectKeys = (...keys: string[]) =>
      eventually(async () => {
        const { data = {} } = await get<ConfigMap>(resources.configMaps, 'kube-public', 'cluster-info')
        expect(Object.keys(data).sort()).toEqual(keys)
      })
    const info = {
      metadata: { namespace: 'kube-public', name: 'cluster-info' },
      data: { kubeconfig: 'text', 'jws-kubeconfig-zzzzzz': 'old' },
    }
    await client.resource<ConfigMap>(resources.configMaps).create(info)
    await make('aaaaaa', { 'usage-bootstrap-signing': 'true' })
    await make('bbbbbb', { 'usage-bootstrap-authentication': 'true' })
    const expiresAtMs = clock.now() + 45_000
    await make('cccccc', { 'usage-bootstrap-signing': 'true', expiration: new Date(expiresAtMs).toISOString() })
    await expectKeys('jws-kubeconfig-aaaaaa', 'jws-kubeconfig-cccccc', 'kubeconfig')
    // The controller retries a conflicting write first, and then sets a timer for the expiration.
    await eventually(async () => {
      await clock.advance(1)
      expect(timer.mock.calls.some(([ms]) => Math.abs(clock.now() + ms - expiresAtMs) < 1_000)).toBe(true)
    })
    await clock.advance(46_000)
    await expectKeys('jws-kubeconfig-aaaaaa', 'kubeconfig')
    await secrets.delete('kube-system', 'bootstrap-token-aaaaaa')
    await expectKeys('kubeconfig')
  })
})
