/** Collects what kubeadm generates for one example cluster, and the names of its flags and phases. It contacts no server. */
import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse, parseAllDocuments } from 'yaml'
import type { KubeadmFacts } from '../../../../src/adm/testdata/kubeadm-facts.js'
import type { UnknownObject } from '../../../../src/api/object.js'
import { kubernetesVersion } from '../../../../src/api/version.js'
import { binaryPath } from '../binaries.js'

const nodeName = 'cp-1'
const pki = '/etc/kubernetes/pki'
/** Without the version, address and socket, kubeadm would look them up on the internet and on the host. */
const config = `
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
dryRun: true
localAPIEndpoint: { advertiseAddress: 192.168.50.11 }
nodeRegistration: { name: ${nodeName}, criSocket: "unix:///var/run/containerd/containerd.sock" }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: ${kubernetesVersion}
controlPlaneEndpoint: api.example.internal:6443
networking: { podSubnet: 10.244.0.0/16 }
`
const commands = [
  ...['init', 'join', 'reset', 'upgrade apply', 'upgrade node'].flatMap((command) => [command, `${command} phase`]),
  ...['certificate-key', 'check-expiration', 'generate-csr', 'renew'].map((command) => `certs ${command}`),
  ...['images list', 'migrate', 'print', 'validate'].map((command) => `config ${command}`),
  ...['create', 'delete', 'generate', 'list'].map((command) => `token ${command}`),
  'kubeconfig user',
  'upgrade plan',
]

type Kubeadm = (line: string) => string

const documentsOf = (yaml: string): UnknownObject[] => parseAllDocuments(yaml).flatMap((document) => document.toJS() ?? [])

function describeCommand(help: string): KubeadmFacts['commands'][string] {
  const phaseTable = /following phases:\s*```(.*?)```/s.exec(help)?.[1] ?? ''
  let parent = ''
  const phases = (phaseTable.match(/(?<=^ *)\S+/gm) ?? []).map((name) => {
    if (name.startsWith('/')) return parent + name
    parent = name
    return name
  })
  return { flags: help.match(/(?<=^ {2}(?:-\w,| {3}) --)[\w-]+/gm) ?? [], phases }
}

function describeCertificate(pem: string): KubeadmFacts['certificates'][string] {
  const { subject, issuer, subjectAltName, keyUsage, validFrom, validTo } = new X509Certificate(pem)
  const days = Math.round((Date.parse(validTo) - Date.parse(validFrom)) / 86_400_000)
  return { subject, issuer, names: subjectAltName?.split(', ').sort() ?? [], usages: keyUsage?.toSorted() ?? [], days }
}

function describeKubeconfig(yaml: string): KubeadmFacts['kubeconfigs'][string] {
  const { clusters, users, 'current-context': context } = parse(yaml)
  const { subject } = new X509Certificate(Buffer.from(users[0].user['client-certificate-data'], 'base64'))
  return { cluster: clusters[0].name, server: clusters[0].cluster.server, context, user: users[0].name, client: subject }
}

/** Replaces the example token, and the host name that `join-defaults` prints. */
function configDefaults(kubeadm: Kubeadm): KubeadmFacts['config-defaults'] {
  const documents = ['init', 'join', 'reset'].flatMap((command) =>
    documentsOf(kubeadm(`config print ${command}-defaults`).replace(/\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g, '<token>')),
  )
  for (const { nodeRegistration } of documents) if (nodeRegistration) Object.assign(nodeRegistration, { name: nodeName })
  return Object.fromEntries(documents.map(({ apiVersion: _, kind, ...fields }) => [kind, fields]))
}

/** Uses --print-manifest, because a plain dry run of these phases sends requests to the API server. */
function addons(kubeadm: Kubeadm): KubeadmFacts['addons'] {
  const objects = ['coredns', 'kube-proxy'].flatMap((addon) =>
    documentsOf(kubeadm(`init phase addon ${addon} --config=config --print-manifest`)),
  )
  return Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]))
}

/** Describes the files of a dry run that have the extension, by the paths that they would have on a node. */
function describeFiles<T>(directory: string, extension: string, nodeDirectory: string, describe: (text: string) => T): Record<string, T> {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith(extension))
  if (files.length === 0) throw new Error(`kubeadm wrote no ${extension} files. Check whether it still reads KUBEADM_INIT_DRYRUN_DIR.`)
  return Object.fromEntries(files.sort().map((file) => [`${nodeDirectory}/${file}`, describe(readFileSync(join(directory, file), 'utf8'))]))
}

export function collectKubeadmFacts(): KubeadmFacts {
  if (existsSync(pki)) throw new Error(`kubeadm would reuse the certificates in ${pki}. Run the update on a machine that is not a node.`)
  const directory = mkdtempSync(join(tmpdir(), 'quorate-kubeadm-'))
  // The environment is not inherited, because kubeadm copies proxy variables into its manifests.
  const env = { KUBEADM_INIT_DRYRUN_DIR: directory }
  const kubeadm: Kubeadm = (line) =>
    execFileSync(binaryPath('kubeadm'), line.split(' '), { cwd: directory, env, encoding: 'utf8', stdio: 'pipe' })
  try {
    writeFileSync(join(directory, 'config'), config)
    for (const phase of ['certs all', 'kubeconfig all', 'etcd local', 'control-plane all'])
      kubeadm(`init phase ${phase} --config=config --dry-run`)
    return {
      addons: addons(kubeadm),
      certificates: describeFiles(directory, '.crt', pki, describeCertificate),
      commands: Object.fromEntries(commands.map((command) => [command, describeCommand(kubeadm(`${command} --help`))])),
      'config-defaults': configDefaults(kubeadm),
      kubeconfigs: describeFiles(directory, '.conf', '/etc/kubernetes', describeKubeconfig),
      'static-pods': describeFiles(directory, '.yaml', '/etc/kubernetes/manifests', (yaml) => parse(yaml)),
    }
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
