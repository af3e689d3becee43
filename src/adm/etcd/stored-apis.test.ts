import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { encodeProtobuf } from '../../api/codec/protobuf.js'
import { kindCodec } from '../../api/scheme.js'
import { realClock } from '../../base/real-clock.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { etcdMissing, startEtcd } from '../../storage/etcd/testdata/etcd-process.js'
import { saveSnapshot } from './save.js'
import { leaseUrl, readStoredApis } from './stored-apis.js'

const cluster = { server: 'https://api:443', 'certificate-authority-data': btoa('CA') }
const clusterInfo = { apiVersion: 'v1', kind: 'ConfigMap', data: { kubeconfig: JSON.stringify({ clusters: [{ name: '', cluster }] }) } }
const { schema } = kindCodec({ group: '', version: 'v1', kind: 'ConfigMap' })

it.each([
  ['10.0.0.1:7443', 'https://10.0.0.1:7443'],
  ['[fd00::1]:7443', 'https://[fd00::1]:7443'],
  ['10.0.0.1', 'https://10.0.0.1:6443'],
  ['fd00::1', 'https://[fd00::1]:6443'],
  ['', undefined],
])('finds the server of the lease "%s"', (name, url) => {
  expect(leaseUrl(name)).toBe(url)
})

it('finds nothing in a damaged database', () => {
  expect(readStoredApis(join(scratchDirectory({ db: 'damaged' }), 'db'))).toEqual({ servers: [] })
})

describe.skipIf(etcdMissing !== undefined)(`a snapshot (skipped: ${etcdMissing ?? 'no'})`, { timeout: 60_000 }, () => {
  it('names the servers, and the endpoint and the CA unless they are encrypted', async () => {
    const etcd = await startEtcd(1)
    onTestFinished(() => etcd.end())
    const put = (key, value) =>
      vi.waitFor(async () => {
        const body = JSON.stringify({ key: btoa(key), value: Buffer.from(value).toString('base64') })
        expect((await fetch(`${etcd.endpoints[0]}/v3/kv/put`, { method: 'POST', body })).status).toBe(200)
      }, 20_000)
    const file = join(scratchDirectory({}), 'backup.db')
    const readWith = async (value) => {
      await put('/registry/configmaps/kube-public/cluster-info', value)
      await put('/registry/configmaps/default/note', '/registry/masterleases/10.0.0.9')
      await put('/registry/configmaps/kube-public/cluster-info-old', '{}')
      await put('/registry/masterleases/', '{}')
      await saveSnapshot(file, { access: { endpoints: etcd.endpoints }, clock: realClock() })
      return readStoredApis(file)
    }
    await put('/registry/masterleases/10.0.0.1', '{}')
    const servers = ['https://10.0.0.1:6443']
    expect(await readWith(JSON.stringify(clusterInfo))).toEqual({ servers, endpoint: cluster.server, caPem: 'CA' })
    expect(await readWith('k8s:enc:aescbc:v1:key:')).toEqual({ servers })
    for (const data of [undefined, {}, { kubeconfig: '{}' }]) expect(await readWith(JSON.stringify({ data }))).toEqual({ servers })
    expect(await readWith(encodeProtobuf(schema, clusterInfo))).toEqual({ servers, endpoint: cluster.server, caPem: 'CA' })
  })
})
