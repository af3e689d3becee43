import { expect, it } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { CertificateDirectory } from '../certs/directory.js'
import { caSpecs, leaves } from '../certs/specs.js'
import { nodeFiles } from '../machine/node-files.js'
import { nameChanges } from './names.js'
import { clusterWith, ownerWith } from './testdata/node.js'

const named = (...names: string[]) =>
  clusterWith({ apiServer: { certSANs: names }, etcd: { local: { serverCertSANs: names, peerCertSANs: names } } })

async function certificatesFor(...names: string[]) {
  const files = nodeFiles(scratchDirectory({}))
  const directory = new CertificateDirectory(files, named(), Date.UTC(2026, 0, 1), 'ECDSA-P256')
  for (const spec of caSpecs) await directory.ensureCa(spec)
  for (const spec of leaves) await directory.makeLeaf(spec, ownerWith(named(...names)))
  return { files, directory }
}

it('adds and removes the names of the configuration, and keeps a name that only a certificate has', async () => {
  const { directory } = await certificatesFor('old.example', 'own.example', 'fd00::1')
  const changes = nameChanges(directory, ownerWith(named('new.example', 'fd00:0::1')), named('old.example'))
  expect(changes.map(({ spec }) => spec.name)).toEqual(['apiserver', 'etcd-server', 'etcd-peer'])
  for (const change of changes) {
    expect(change).toMatchObject({ added: ['new.example'], removed: ['old.example'], kept: ['own.example'] })
    expect(change.leaf.dnsNames?.filter((name) => name.endsWith('.example'))).toEqual(['new.example', 'own.example'])
  }
})

it('needs the key of the CA only for a change of the names', async () => {
  const { files, directory } = await certificatesFor('*.api.example')
  files.remove(directory.path('ca.key'))
  expect(nameChanges(directory, ownerWith(named('one.api.example')), named())[0]).toMatchObject({ added: [], removed: [] })
  expect(() => nameChanges(directory, ownerWith(named('new.example')), named())).toThrow("(new.example): its CA's key is not on this host")
})
