/** Rules for flags with which a component starts, but does not do its job. */
import { contains, parseCidr, parseIp } from '../../../../api/ip.js'
import { parseDurationMs } from '../../../../base/duration.js'
import { resources } from '../../../../client/resources.js'
import { selectControllers } from '../../../../controllers/names.js'
import { ageMs } from '../../../objects/age.js'
import { isApproved } from '../../../checks/control-plane/signing-requests.js'
import { named } from '../../../objects/lookups.js'
import { controllerManagerSubjects, signerSubject } from '../../../objects/subject.js'
import { setFlag } from '../edits.js'
import { expectedFlag } from '../expected.js'
import { exists, type Instance, listFlag } from '../instances.js'
import { listIfAllowed, neighbor, type Rule, type Site, wrongFlag } from './rule.js'

/** Controllers that clusters turn off on purpose, because a cloud provider or an add-on does the job or the feature is unused. */
const optionalController =
  /^(service-lb|node-route|cloud-node|node-ipam|ttl-controller|endpointslice-mirroring|legacy-|storage|podcert|podgroup|resource(claim|pool)|device-|kube-apiserver-serving|coredns-|volumeattributes|taint-eviction)/

/** An external signer responds within this time. */
const signingMs = 60_000

function controllersOff(instance: Instance): readonly string[] {
  const { enabled } = selectControllers(listFlag(instance, 'controllers'))
  return [...selectControllers(['*']).enabled].filter((name) => !enabled.has(name) && !optionalController.test(name))
}

export const disabledControllers: Rule = async (site) => {
  const off = site.component === 'kube-controller-manager' ? controllersOff(site) : []
  if (off.length === 0) return undefined
  const kept = listFlag(site, 'controllers').filter(
    (word) =>
      word !== '*' && (!word.startsWith('-') || controllersOff({ ...site, flags: new Map([['controllers', `*,${word}`]]) }).length === 0),
  )
  const names = off.length > 4 ? `${off.slice(0, 3).join(', ')} and ${off.length - 3} more controllers` : off.join(', ')
  const leases = await listIfAllowed(site.hosts, resources.leases)
  const leader = named(leases, site.component, 'kube-system')?.spec?.holderIdentity
  const isStandby = site.peers.some((peer) => leader?.startsWith(`${peer.host.node}_`) && controllersOff(peer).length === 0)
  return {
    ...wrongFlag(
      site,
      'controllers',
      `which turns off ${names}${isStandby ? ' when this instance becomes the leader' : ''}`,
      ['*', ...kept].join(','),
    ),
    about: controllerManagerSubjects,
    isRisk: isStandby,
  }
}

export const wrongLeaderElection: Rule = (site) => {
  const { component, flags, peers } = site
  if (peers.length > 0 && /^(false|0|f)$/i.test(flags.get('leader-elect') ?? ''))
    return wrongFlag(site, 'leader-elect', `so it acts at the same time as the ${component} that holds the Lease`, 'true')
  const lease = flags.get('leader-elect-lease-duration') ?? '15s'
  const renew = flags.get('leader-elect-renew-deadline') ?? '10s'
  if ((parseDurationMs(lease) ?? Number.POSITIVE_INFINITY) > (parseDurationMs(renew) ?? 0)) return undefined
  return flags.has('leader-elect-renew-deadline')
    ? wrongFlag(site, 'leader-elect-renew-deadline', `which must be shorter than the lease duration of ${lease}`, undefined)
    : wrongFlag(site, 'leader-elect-lease-duration', `which must be longer than the renew deadline of ${renew}`, undefined)
}

export const missingAuthorizer: Rule = (site) => {
  const modes = listFlag(site, 'authorization-mode')
  if (modes.length === 0 || modes.some((mode) => !/^(Node|RBAC|AlwaysDeny)$/.test(mode))) return undefined
  const problem = (why: string) => wrongFlag(site, 'authorization-mode', why, 'Node,RBAC')
  if (!modes.includes('RBAC')) return problem('so the API server ignores all roles and denies the requests of users and controllers')
  return modes.includes('Node') ? undefined : { ...problem('so the API server denies the requests of kubelets'), isLikely: true }
}

/** A cluster with an external CA has no signing flags on purpose, so the rule needs an approved request that is still not signed. */
export const missingSigner: Rule = async (site) => {
  const { component, flags, defaults, hosts, text } = site
  if (component !== 'kube-controller-manager' || [...flags].some(([name, value]) => /^cluster-signing-.*-file$/.test(name) && value))
    return undefined
  const unsigned = (await listIfAllowed(hosts, resources.certificateSigningRequests)).find(
    (request) =>
      request.spec.signerName.startsWith('kubernetes.io/') &&
      isApproved(request) &&
      !request.status?.certificate &&
      !request.status?.conditions?.some(({ type }) => type === 'Failed') &&
      ageMs(hosts.nowMs, request) > signingMs,
  )
  if (!unsigned) return undefined
  const names = ['cluster-signing-cert-file', 'cluster-signing-key-file']
  const hasKey = await exists(site.view, defaults.flags.get('cluster-signing-key-file') ?? '')
  return {
    what: `does not set --${names.join(' and --')}, so approved certificate requests are not signed`,
    remedy: hasKey
      ? "Set both flags to the files of the cluster's CA."
      : "This host lacks the CA's key. Sign the requests with the external CA.",
    edits: hasKey ? names.map((name) => setFlag(text, name, defaults.flags.get(name))) : [],
    evidence: [`CertificateSigningRequest ${unsigned.metadata.name} is approved, but has no certificate`],
    about: [signerSubject],
    isLikely: true,
  }
}

function isInRanges(address: string, ranges: readonly string[]): boolean {
  const ip = parseIp(address.replace(/\/.*/, ''))
  return ranges.map(parseCidr).some((cidr) => !ip || !cidr || contains(cidr, ip))
}

export const wrongServiceRange: Rule = async (site) => {
  const name = 'service-cluster-ip-range'
  const ranges = listFlag(site, name)
  if (site.component !== 'kube-apiserver' || ranges.length === 0) return undefined
  const services = await listIfAllowed(site.hosts, resources.services)
  const ip = named(services, 'kubernetes', 'default')?.spec?.clusterIP
  if (ip === undefined || isInRanges(ip, ranges)) return undefined
  const others = [...site.peers, neighbor(site, 'kube-controller-manager')].map((other) => other?.flags.get(name))
  return rangeProblem(
    site,
    name,
    `which does not contain ${ip}, the address of the Service default/kubernetes`,
    others.find((other) => other && isInRanges(ip, other.split(','))),
  )
}

/** Finds a node with a pod CIDR outside the range, which makes the controller manager exit when it becomes the leader. */
export const wrongClusterCidr: Rule = async (site) => {
  const ranges = listFlag(site, 'cluster-cidr')
  if (ranges.length === 0 || site.flags.get('allocate-node-cidrs') !== 'true') return undefined
  const nodes = await listIfAllowed(site.hosts, resources.nodes)
  const outside = nodes.find(({ spec }) => spec?.podCIDR && !isInRanges(spec.podCIDR, ranges))
  const podCidr = outside?.spec?.podCIDR
  if (podCidr === undefined) return undefined
  const configMaps = await listIfAllowed(site.hosts, resources.configMaps)
  const recorded = configMaps.find(({ metadata }) => metadata.name === 'kubeadm-config')?.data?.ClusterConfiguration
  const candidates = [expectedFlag('cluster-cidr', site.peers, site.defaults), /podSubnet: *(\S+)/.exec(recorded ?? '')?.[1]]
  const expected = candidates.find((each) => each && isInRanges(podCidr, each.split(',')))
  return rangeProblem(site, 'cluster-cidr', `which does not contain ${podCidr}, the pod CIDR of ${outside?.metadata.name}`, expected)
}

function rangeProblem(site: Site, name: string, why: string, expected: string | undefined): ReturnType<Rule> {
  const problem = wrongFlag(site, name, why, expected)
  return expected ? problem : { ...problem, remedy: `Set --${name} to the range with which the cluster was created.`, edits: [] }
}
