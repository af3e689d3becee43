import type { Secret } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import type { DrillContext, Drill } from '../../drill.js'
import { create } from '../../objects.js'
import { readCa } from './credentials.js'
import { encryptionFile, removeEncryption, saveUnencrypted, storedValues } from './encryption.js'

const secret: Secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'payment-provider' }, data: { account: btoa('shop-4711') } }

export const strongbox: Drill = {
  id: 'strongbox',
  controlPlane: 'pods',
  area: 'cluster',
  domain: 'architecture',
  runsOn: 'hosts',
  isTask: true,
  level: 3,
  title: 'Encrypt the Secrets in etcd',
  complaint:
    'The auditors found the Secret payment-provider in plain text in an etcd backup. Turn on encryption at rest for Secrets on every API server. The Secrets that exist today must be encrypted too, and must keep their contents.',
  hints: [
    'kube-apiserver reads an EncryptionConfiguration from the file that --encryption-provider-config names. Its container must be able to see that file.',
    'The first provider encrypts new writes. List identity after it, so that the old Secrets stay readable. All control plane nodes need the same key.',
    'A Secret is encrypted only when it is written: kubectl get secrets -A -o json | kubectl replace -f -',
  ],
  solution: {
    fault: 'By default, the API servers store Secrets in etcd without encryption.',
    find: [],
    mend: [
      `On each control plane node, write the same EncryptionConfiguration to ${encryptionFile}, with secretbox or aescbc first and identity second.`,
      `Add --encryption-provider-config=${encryptionFile} to each kube-apiserver manifest, and wait until the API servers are ready.`,
      'kubectl get secrets -A -o json | kubectl replace -f -',
    ],
  },
  async inject(context) {
    // The check reads a stacked etcd member.
    await readCa(context, 'etcd/ca')
    await saveUnencrypted(context)
    await create(context, secret)
  },
  async faults(context) {
    const plain = (await storedValues(context, '/registry/secrets/')).filter(({ isEncrypted }) => !isEncrypted)
    if (plain[0]) return [`etcd has ${plain.length} unencrypted ${plain.length === 1 ? 'Secret' : 'Secrets'}, such as ${plain[0].key}`]
    return (await Promise.all(context.cluster.controlPlanes.map((node) => symptomsOf(context, node)))).flat()
  },
  undo: removeEncryption,
}

/** Writes the certificate and key of admin.conf to the private file $pair. */
const extractAdminPair = `pair=$(mktemp); sed -n 's/^ *client-[a-z]*-data: //p' /etc/kubernetes/admin.conf | base64 -d >"$pair"`

/** Calls one API server directly, because the load balancer would hide one that is configured differently. */
async function symptomsOf(context: DrillContext, node: string): Promise<string[]> {
  const { cluster, namespace } = context
  const url = `https://127.0.0.1:6443/api/v1/namespaces/${namespace}/secrets`
  const curl = (args: string) =>
    cluster.node(node).shell(`${extractAdminPair}; curl -sk -m 10 --cert "$pair" ${args} || true; rm -f "$pair"`)
  if (!(await curl(sh`${url}/${secret.metadata.name}`)).includes(secret.data?.account ?? ''))
    return [`the API server on ${node} does not return the contents of the Secret ${secret.metadata.name}`]
  const name = `written-by-${node}`
  await curl(sh`-H 'Content-Type: application/json' -d ${JSON.stringify({ metadata: { name } })} ${url}`)
  const [written] = await storedValues(context, `/registry/secrets/${namespace}/${name}`)
  await curl(sh`-X DELETE ${url}/${name}`)
  return written?.isEncrypted ? [] : [`the API server on ${node} does not encrypt new Secrets`]
}
