/** Queries every etcd member separately, through the JSON gateway on its client port. A member that fails does not fail the survey. */
import { posix } from 'node:path'
import { viewsOf } from '../../../../adm/etcd/health/report.js'
import {
  type GatewayResponse,
  lineageOf,
  namespaceRange,
  rangePath,
  recordsRange,
  responseIn,
  statusIn,
  statusPaths,
} from '../../../../local/status/etcd-gateway.js'
import { storedReplacement } from '../../../../storage/etcd/fence/cluster-views.js'
import type { EtcdMember } from '../../../../storage/etcd/members.js'
import { perRun } from '../../../snapshot/per-run.js'
import { clipped } from '../../../objects/text.js'
import type { Hosts } from '../../host.js'
import { ifReadable } from '../../per-host.js'
import { pkiDirectory } from '../../pki/roles.js'
import { isUnreachable, runPatiently, type TimedResult } from '../../sockets.js'
import { allInstances, type Instance, listFlag, pathOnHost } from '../instances.js'
import { addressesOf, isLoopback, isWildcard, urlOf } from '../urls.js'
import type { EtcdAnswer } from './answer.js'

/** Returns the answers of all known members. The members are queried once for all checks. */
export const etcdAnswers = perRun((hosts: Hosts): Promise<readonly EtcdAnswer[]> => hosts.storeAnswers?.() ?? survey(hosts))

/** Returns the members whose hosts can run programs, and the component from whose host any other member is queried. */
async function clientsOf(hosts: Hosts): Promise<{ readonly etcds: readonly Instance[]; readonly client: Instance | undefined }> {
  const instances = (await allInstances(hosts)).filter(({ view }) => view.canRun)
  const etcds = instances.filter(({ component }) => component === 'etcd')
  return { etcds, client: etcds[0] ?? instances.find(({ component }) => component === 'kube-apiserver') }
}

async function survey(hosts: Hosts): Promise<readonly EtcdAnswer[]> {
  const { etcds, client } = await clientsOf(hosts)
  if (!client) return []
  const first: readonly EtcdAnswer[] = await Promise.all(
    etcds.length > 0
      ? etcds.map(async (etcd) => ({ ...(await query(etcd, ownUrl(etcd))), node: etcd.host.node }))
      : addressesOf(listFlag(client, 'etcd-servers'))
          .filter(({ scheme }) => scheme !== '')
          .map(async (address) => ({
            ...(await query(client, urlOf(address))),
            node: isLoopback(address.host) ? client.host.node : undefined,
          })),
  )
  const answers = await withListedMembers(hosts, client, first)
  const found = await successors(client, answers)
  return found.length > 0 ? withListedMembers(hosts, client, [...answers, ...found]) : answers
}

/** Adds the answers of the other members that these answers list. */
async function withListedMembers(hosts: Hosts, client: Instance, known: readonly EtcdAnswer[]): Promise<readonly EtcdAnswer[]> {
  const isCovered = ({ id, name, clientUrls }: EtcdMember) =>
    hosts.hosts.some(({ node, view }) => node === name && !view) ||
    known.some(({ url, node, status }) => status?.memberId === id || node === name || clientUrls.includes(url))
  const others = known.flatMap(({ status }) => status?.members ?? []).filter((member) => !isCovered(member))
  const urls = new Set(others.flatMap(({ clientUrls }) => addressesOf(clientUrls).slice(0, 1).map(urlOf)))
  return [...known, ...(await Promise.all([...urls].map((url) => query(client, url))))]
}

/** Queries the clusters that fences name, which can run on hosts that no member lists. Returns those that respond. */
async function successors(client: Instance, answers: readonly EtcdAnswer[]): Promise<readonly EtcdAnswer[]> {
  const urls = answers.flatMap((answer) => {
    const fence = storedReplacement(viewsOf([answer]))
    const isKnown = answers.some(({ url, status }) => url === fence?.endpoint || status?.clusterId === fence?.successorId)
    return fence && !isKnown ? [fence.endpoint] : []
  })
  const found = await Promise.all([...new Set(urls)].map((url) => query(client, url)))
  return found.filter(({ status }) => status && !answers.some((each) => each.status?.clusterId === status.clusterId))
}

/** Returns a URL at which a member responds on its own host, even if it advertises a wrong one. */
export function ownUrl(etcd: Instance): string {
  const [address = { scheme: 'http', host: '127.0.0.1', port: '2379' }] = addressesOf(listFlag(etcd, 'listen-client-urls'))
  return urlOf(isWildcard(address.host) ? { ...address, host: '127.0.0.1' } : address)
}

export interface ClientFiles {
  readonly ca: string
  readonly cert: string
  readonly key: string
}

/** Returns the host's client certificates for etcd, the most suitable first. */
export async function clientFilesOf(instance: Instance): Promise<readonly ClientFiles[]> {
  const [ca = `${pkiDirectory}/etcd/ca.crt`, cert, key] = (
    instance.component === 'etcd'
      ? ['trusted-ca-file', 'peer-cert-file', 'peer-key-file']
      : ['etcd-cafile', 'etcd-certfile', 'etcd-keyfile']
  ).map((flag) => pathOnHost(instance, instance.flags.get(flag) ?? '') || undefined)
  const health = posix.join(posix.dirname(ca), 'healthcheck-client')
  const candidates = [{ ca, cert: `${health}.crt`, key: `${health}.key` }, ...(cert && key ? [{ ca, cert, key }] : [])]
  const texts = await Promise.all(candidates.map((files) => ifReadable(instance.view.file(files.cert))))
  return candidates.filter((_, at) => texts[at])
}

/** Posts the body with each client certificate in turn. It sends no secret, so it leaves the member's certificate to other checks. */
async function* post(client: Instance, url: string, paths: readonly string[], body: object): AsyncGenerator<TimedResult | undefined> {
  const curl = ['curl', '-sSkg', '--fail-early', '--noproxy', '*']
  const data = ['--write-out', '\\n', '--data', JSON.stringify(body)]
  const urls = paths.map((path) => url + path)
  const files = url.startsWith('https:') ? await clientFilesOf(client) : []
  const logins = files.length > 0 ? files.map(({ cert, key }) => ['--cert', cert, '--key', key]) : [[]]
  for (const login of logins)
    yield ifReadable(runPatiently(client.view, (seconds) => [...curl, '--max-time', seconds, ...data, ...login, ...urls]))
}

/** Every cluster that `init` or kubeadm created has this object, and an API server on an empty store does not create it. */
export const kubeadmConfigKey = '/registry/configmaps/kube-system/kubeadm-config'

/** Returns whether the member reports that it has the key. It does not read the value. */
export async function hasKey(etcd: Instance, key: string): Promise<boolean> {
  return (await range(etcd, ownUrl(etcd), { key: btoa(key), count_only: true }))?.count === '1'
}

/** Sends a range request to a member that has responded, by the same path. */
export async function rangeAt(hosts: Hosts, { url, node }: EtcdAnswer, body: object): Promise<GatewayResponse | undefined> {
  const { etcds, client } = await clientsOf(hosts)
  const sender = etcds.find(({ host }) => host.node === node) ?? client
  return sender && range(sender, url, body)
}

async function range(client: Instance, url: string, body: object): Promise<GatewayResponse | undefined> {
  for await (const result of post(client, url, [rangePath], body)) {
    const response = responseIn(result?.stdout ?? '')
    if (response?.header) return response
  }
  return undefined
}

async function query(client: Instance, url: string): Promise<EtcdAnswer> {
  let problem = ''
  for await (const result of post(client, url, statusPaths, {})) {
    const status = statusIn(result?.stdout ?? '')
    if (status) {
      const lineage = lineageOf(await Promise.all([recordsRange, namespaceRange].map((body) => range(client, url, body))))
      return { url, status, lineage, isSlow: result?.isSlow }
    }
    problem = result?.code === 127 ? 'curl is not installed' : clipped(result?.stderr || result?.stdout || 'no response')
    if (result && isUnreachable(result.code)) return { url, problem }
  }
  return { url, problem, isUnknown: true }
}
