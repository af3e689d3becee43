import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { etcdAccess } from './access.js'

const manifests = '/etc/kubernetes/manifests'
const pki = '/etc/kubernetes/pki'

describe('access to etcd', () => {
  let root: string
  let files: NodeFiles
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'quorate-access-'))
    files = nodeFiles(root)
    for (const name of ['etcd/ca', 'etcd/healthcheck-client', 'apiserver-etcd-client'])
      for (const ending of ['crt', 'key']) files.write(`${pki}/${name}.${ending}`, `${name}.${ending}`)
  })
  afterEach(() => rmSync(root, { recursive: true }))

  it('uses the settings of the local API server', () => {
    const flags = ['etcd-servers=https://a:2379,https://b:2379', `etcd-cafile=${pki}/etcd/ca.crt`]
    const client = [`etcd-certfile=${pki}/apiserver-etcd-client.crt`, `etcd-keyfile=${pki}/apiserver-etcd-client.key`]
    files.write(`${manifests}/kube-apiserver.yaml`, [...flags, ...client].map((flag) => `    - --${flag}\n`).join(''))
    const tls = { ca: 'etcd/ca.crt', cert: 'apiserver-etcd-client.crt', key: 'apiserver-etcd-client.key' }
    expect(etcdAccess({}, files)).toEqual({ endpoints: ['https://a:2379', 'https://b:2379'], tls })
    // Explicit endpoints use the same certificates.
    expect(etcdAccess({ endpoints: ['c:2379'] }, files)).toEqual({ endpoints: ['https://c:2379'], tls })
  })

  it('uses the local member on a host without an API server', () => {
    files.write('/etc/etcd/etcd.env', `ETCD_ARGS="--advertise-client-urls=https://a:2379 --trusted-ca-file=${pki}/etcd/ca.crt"\n`)
    expect(etcdAccess({}, files)).toMatchObject({ endpoints: ['https://a:2379'], tls: { cert: 'etcd/healthcheck-client.crt' } })
  })

  it('otherwise requires valid endpoints, existing files, and a key with each certificate', () => {
    expect(() => etcdAccess({}, files)).toThrow(/cannot find the etcd endpoints/)
    expect(etcdAccess({ endpoints: ['http://a:2379'] }, files)).toEqual({ endpoints: ['http://a:2379'] })
    expect(() => etcdAccess({ endpoints: ['a:2379'], cacert: '/nowhere' }, files)).toThrow(/\/nowhere does not exist/)
    expect(() => etcdAccess({ endpoints: ['a:2379'], cert: `${pki}/etcd/ca.crt` }, files)).toThrow(/--cert and --key must be used together/)
    expect(() => etcdAccess({ endpoints: ['ftp://a'] }, files)).toThrow(/ftp:\/\/a is not a valid etcd URL/)
  })
})
