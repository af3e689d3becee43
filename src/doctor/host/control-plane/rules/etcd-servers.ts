/** Compares the API server's --etcd-servers with the URLs on which the etcd members listen. */
import { nearestWord } from '../../../objects/typos.js'
import { etcdAnswers } from '../etcd/survey.js'
import { type Instance, listFlag, mostFrequent } from '../instances.js'
import { type Address, addressesOf, addressOf, isLoopback, isWildcard, urlOf } from '../urls.js'
import { neighbor, type Rule, type Site, wrongFlag } from './rule.js'

export const wrongEtcdServers: Rule = async (site) => {
  if (site.component !== 'kube-apiserver') return undefined
  const servers = listFlag(site, 'etcd-servers')
  const answers = await etcdAnswers(site.hosts)
  const members = answers.flatMap(({ status }) => status?.members ?? [])
  const etcds = site.all.filter(({ component }) => component === 'etcd')
  const clientUrls = [
    ...new Set([
      ...localUrls(neighbor(site, 'etcd')),
      ...etcds.flatMap((etcd) => listFlag(etcd, 'advertise-client-urls')),
      ...answers
        .filter(({ status, node }) => status || node !== undefined)
        .map(({ url }) => url)
        .filter((url) => !site.view.canRun || !isLoopback(addressOf(url)?.host ?? '')),
      ...members.flatMap((member) => member.clientUrls).filter((url) => url.startsWith('http')),
    ]),
  ]
  const peers = addressesOf([
    ...etcds.flatMap((etcd) => listFlag(etcd, 'listen-peer-urls')),
    ...members.flatMap(({ peerUrls }) => peerUrls),
  ])
  const checked = servers.map((url) => ({ url, ...mistakeIn(url, site, clientUrls, peers) }))
  const wrong = checked.filter(({ why }) => why !== undefined)
  const [first] = wrong
  if (!first && (servers.length > 0 || !site.isFailing)) return undefined
  const repaired = [...new Set(checked.flatMap(({ url, why, meant }) => (why === undefined ? url : (meant ?? []))))]
  const expected = (repaired.length > 0 ? repaired : usualServers(site, clientUrls)).join(',')
  const problem = wrongFlag(site, 'etcd-servers', first ? `but ${first.why}` : 'which kube-apiserver needs', expected)
  return {
    ...problem,
    ...(expected === '' ? { remedy: 'Set --etcd-servers to the client URLs of the etcd members.', edits: [] } : {}),
    isRisk: !site.isFailing && wrong.length < servers.length,
  }
}

/** Returns the client URLs of the member on the API server's own host. kubeadm's member also listens on the loopback address. */
function localUrls(etcd: Instance | undefined): readonly string[] {
  const advertised = addressesOf(listFlag(etcd, 'advertise-client-urls'))
  const listening = addressesOf(listFlag(etcd, 'listen-client-urls')).filter(({ host }) => !isWildcard(host))
  return [...advertised.map((address) => ({ ...address, host: '127.0.0.1' })), ...listening].map(urlOf)
}

function usualServers(site: Site, clientUrls: readonly string[]): readonly string[] {
  if (neighbor(site, 'etcd')) return clientUrls.slice(0, 1)
  return mostFrequent(site.peers.map(({ flags }) => flags.get('etcd-servers')))?.split(',') ?? clientUrls
}

function mistakeIn(url: string, site: Site, clientUrls: readonly string[], peers: readonly Address[]): { why?: string; meant?: string } {
  if (clientUrls.includes(url) || url.includes('$(')) return {}
  const used = addressOf(url)
  const unknown = { why: `no etcd member listens at ${url}`, meant: nearestWord(url, clientUrls) }
  if (!used) return site.isFailing && clientUrls.length > 0 ? unknown : {}
  const sameHost = addressesOf(clientUrls).filter(({ host }) => host === used.host || (isLoopback(host) && used.host === 'localhost'))
  const samePort = sameHost.find(({ port }) => port === used.port)
  if (samePort)
    return used.scheme === '' || samePort.scheme === used.scheme
      ? {}
      : { why: `etcd uses ${samePort.scheme}, not ${used.scheme}`, meant: urlOf(samePort) }
  const client = sameHost.find((address) => !listFlag(site, 'etcd-servers').includes(urlOf(address))) ?? sameHost[0]
  if (used.port === '2380' || peers.some(({ host, port }) => port === used.port && host === used.host))
    return { why: `${used.port} is the port for etcd's peers, not for its clients`, meant: urlOf(client ?? { ...used, port: '2379' }) }
  // While the API server works, an unknown address may be a proxy or a load balancer in front of etcd.
  if (!site.isFailing) return {}
  if (client) return { why: `etcd listens on port ${client.port}, not ${used.port}`, meant: urlOf(client) }
  if (used.scheme === 'http' && site.flags.has('etcd-cafile'))
    return { why: 'etcd uses https, not http', meant: urlOf({ ...used, scheme: 'https' }) }
  // A member on a host that is off is missing from the known URLs.
  const isAlone = listFlag(site, 'etcd-servers').every((each) => !clientUrls.includes(each))
  return clientUrls.length > 0 && isAlone ? unknown : {}
}
