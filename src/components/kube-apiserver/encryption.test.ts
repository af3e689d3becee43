/** Tests encryption at rest on a complete API server: the stored values, the responses and key rotation. */
import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { connectFramed } from '../../storage/framed/client.js'
import { KmsPlugin } from '../../storage/encryption/testdata/kms-plugin.js'
import { ApiserverHost, type StartedApiserver } from '../testdata/apiserver-host.js'

const key = (name: string) => ({ name, secret: randomBytes(32).toString('base64') })
const [first, second] = [key('first'), key('second')]

describe('encryption at rest', () => {
  const host = new ApiserverHost()
  beforeAll(() => host.start())
  afterAll(() => host.stop())

  const configure = (...resources: object[]) =>
    host.write('encryption.yaml', JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources }))
  const start = (...flags: string[]) => host.apiserver('--encryption-provider-config=/encryption.yaml', ...flags)
  const stored = async (path: string) => {
    const store = connectFramed({ address: { path: host.path('s.sock') }, clock: host.clock })
    const entry = await store.get(path)
    await store.close()
    return Buffer.from(entry?.value ?? []).toString('latin1')
  }
  const make = (server: StartedApiserver, resource: string, object: object) =>
    server.ask(`/api/v1/namespaces/default/${resource}`, { method: 'POST', client: host.admin, body: object })
  const read = (server: StartedApiserver, path: string) => server.ask(`/api/v1/namespaces/default/${path}`, { client: host.admin })

  it('encrypts the configured resources, rewrites them after a key rotation, and reloads without a restart', async () => {
    configure({ resources: ['secrets'], providers: [{ aesgcm: { keys: [first] } }, { identity: {} }] })
    const server = await start('--encryption-provider-config-automatic-reload')
    await make(server, 'secrets', { metadata: { name: 's' }, stringData: { password: 'hidden' } })
    await make(server, 'configmaps', { metadata: { name: 'c' }, data: { k: 'open' } })
    expect(await stored('/registry/secrets/default/s')).toMatch(/^k8s:enc:aesgcm:v1:first:/)
    expect(await stored('/registry/configmaps/default/c')).toContain('open')
    const secret = (await read(server, 'secrets/s')).json()
    expect(secret).toMatchObject({ data: { password: Buffer.from('hidden').toString('base64') } })

    configure({ resources: ['secrets'], providers: [{ secretbox: { keys: [second] } }, { aesgcm: { keys: [first] } }] })
    const replace = () => server.ask('/api/v1/namespaces/default/secrets/s', { method: 'PUT', client: host.admin, body: secret })
    await vi.waitFor(
      async () => {
        expect((await replace()).status).toBe(200)
        expect(await stored('/registry/secrets/default/s')).toMatch(/^k8s:enc:secretbox:v1:second:/)
      },
      { timeout: 10_000, interval: 100 },
    )
    expect((await read(server, 'secrets/s')).json()).toMatchObject({ data: secret['data'] })
    await server.stop()

    configure({ resources: ['secrets'], providers: [{ aesgcm: { keys: [first] } }, { identity: {} }] })
    const without = await start()
    const why = 'unable to transform key "/registry/secrets/default/s": no matching prefix found'
    for (const path of ['secrets', 'secrets/s', 'secrets/other'])
      expect((await read(without, path)).json()).toMatchObject({ code: 500, message: expect.stringContaining(why) })
    expect((await read(without, 'configmaps/c')).status).toBe(200)
    await without.stop()
  })

  it('uses a KMS plugin, and includes it in the health checks', async () => {
    const plugin = new KmsPlugin()
    await plugin.listen(host.path('kms.sock'))
    configure({
      resources: ['*.*'],
      providers: [
        { kms: { apiVersion: 'v2', name: 'mine', endpoint: 'unix:///kms.sock' } },
        { secretbox: { keys: [second] } },
        { identity: {} },
      ],
    })
    const server = await start()
    await make(server, 'configmaps', { metadata: { name: 'd' }, data: { k: 'open' } })
    expect(await stored('/registry/configmaps/default/d')).toMatch(/^k8s:enc:kms:v2:mine:/)
    expect((await server.ask('/readyz?verbose', { client: host.admin })).text).toContain('[+]kms-provider-0 ok')
    await server.stop()
    await plugin.close()
  })

  it('rejects an invalid file with the field path, without revealing the key', async () => {
    const bad = { name: 'k', secret: Buffer.from('too short').toString('base64') }
    configure(
      { resources: ['secrets'], providers: [{ aescbc: { keys: [bad] } }] },
      { resources: ['*.', 'pods'], providers: [{ identity: {} }] },
    )
    const errorMessage = await start().catch((error: Error) => error.message)
    expect(errorMessage).toContain('resources[0].providers[0].aescbc.keys[0].secret: Invalid value: "REDACTED"')
    expect(errorMessage).toContain('resources[1].resources[1]: Invalid value: "pods": using overlapping resources')
    expect(errorMessage).not.toContain(bad.secret)
    host.write('encryption.yaml', `resources:\n- secret: ${bad.secret}\n  - [`)
    const unreadable = await start().catch((error: Error) => error.message)
    expect(unreadable).toMatch(/^--encryption-provider-config \/encryption\.yaml: line 3: /)
    expect(unreadable).not.toContain(bad.secret)
  })
})
