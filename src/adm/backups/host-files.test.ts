import { expect, it } from 'vitest'
import { collectHostFiles } from './host-files.js'
import { clusterText, initNode } from './testdata/node.js'

async function collected(fields: string, extra: Record<string, string | undefined> = {}): Promise<string[]> {
  const { files, cluster } = await initNode(clusterText(fields))
  for (const [path, text] of Object.entries(extra))
    if (text === undefined) files.remove(path)
    else files.write(path, text)
  return collectHostFiles(files, cluster).map(({ path }) => path.replace('/etc/kubernetes/', ''))
}

const apiServer = (args: Record<string, string>, volumes: Record<string, string>): string =>
  `apiServer: ${JSON.stringify({
    extraArgs: Object.entries(args).map(([name, value]) => ({ name, value })),
    extraVolumes: Object.entries(volumes).map(([hostPath, mountPath], index) => ({ name: `v${index}`, hostPath, mountPath })),
  })}`

it('takes the CAs and the ServiceAccount key, but nothing that init issues, and no data', async () => {
  const pairs = (name: string) => [`pki/${name}.crt`, `pki/${name}.key`]
  expect(await collected('', { '/var/lib/etcd/member/snap/db': '', '/etc/ssl/certs/a.pem': '' })).toEqual([
    'pki',
    ...pairs('ca'),
    'pki/etcd',
    ...pairs('etcd/ca'),
    ...pairs('front-proxy-ca'),
    'pki/sa.key',
    'pki/sa.pub',
    '/var/lib/quorate/applied/kubelet-configuration.json',
  ])
})

it('takes the certificates and kubeconfigs of an external CA', async () => {
  const paths = await collected('', { '/etc/kubernetes/pki/ca.key': undefined })
  expect(paths).toEqual(expect.arrayContaining(['pki/apiserver.key', 'admin.conf', 'scheduler.conf']))
  expect(paths).not.toContain('pki/etcd/peer.key')
})

it('takes the client certificate for external etcd', async () => {
  const external = { endpoints: ['https://10.0.0.1:2379'], caFile: '/srv/ca.crt', certFile: '/srv/a.crt', keyFile: '/srv/a.key' }
  const files = { '/srv/ca.crt': '', '/srv/a.crt': '', '/srv/a.key': '' }
  expect(await collected(`etcd: { external: ${JSON.stringify(external)} }`, files)).toEqual(expect.arrayContaining(Object.keys(files)))
})

it('takes a volume without its logs', async () => {
  const fields = apiServer({ 'audit-log-path': '/in/audit.log' }, { '/srv/audit': '/in' })
  const files = ['audit.log', 'audit-2027-01-08T12-00-00.000.log.gz', 'audit-policy.yaml'].map((name) => [`/srv/audit/${name}`, ''])
  const paths = await collected(fields, Object.fromEntries(files))
  expect(paths.filter((path) => path.startsWith('/srv'))).toEqual(['/srv/audit', '/srv/audit/audit-policy.yaml'])
})

it.each([
  ['a system directory', '/etc', ''],
  ['a large volume', '/srv/big', 'x'.repeat(16 * 2 ** 20 + 1)],
])('takes only the files that flags name in %s', async (_, directory, content) => {
  const fields = apiServer({ 'encryption-provider-config': '/in/keys.yaml' }, { [directory]: '/in' })
  const paths = await collected(fields, { [`${directory}/keys.yaml`]: '', [`${directory}/other`]: content })
  expect(paths).toContain(`${directory}/keys.yaml`)
  expect(paths).not.toContain(`${directory}/other`)
})

it("takes the administrator's static pods with their files, but not the backup settings", async () => {
  const pod = { spec: { containers: [{ name: 'a' }], volumes: [{ name: 'a', hostPath: { path: '/etc/kubernetes' } }] } }
  const files = { 'manifests/vip.yaml': JSON.stringify(pod), 'vip.conf': '', 'backups.yaml': '' }
  const paths = await collected('', Object.fromEntries(Object.entries(files).map(([name, text]) => [`/etc/kubernetes/${name}`, text])))
  expect(paths.filter((path) => /\.(yaml|conf)$/.test(path))).toEqual(['manifests/vip.yaml', 'vip.conf'])
})
