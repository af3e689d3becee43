/** Rules for the addresses and ports on which a component listens and at which the kubelet probes it. */
import type { Probe } from '../../../../api/types/core-v1.js'
import { matchOf } from '../../../errors/components/messages.js'
import { sh } from '../../../../base/shell-word.js'
import { parseIp } from '../../../../api/ip.js'
import { hasWorkingEndpoint } from '../../host.js'
import { cannotReach } from '../../sockets.js'
import { serverIn } from '../../worker/kubeconfig.js'
import { lineOf, replaceField } from '../edits.js'
import { listFlag, mostFrequent } from '../instances.js'
import type { Manifest } from '../manifests.js'
import { type Address, addressesOf, addressOf, isLoopback, isWildcard } from '../urls.js'
import { type Problem, type Rule, type Site, wrongFlag } from './rule.js'

const probeNames = ['startupProbe', 'livenessProbe', 'readinessProbe'] as const
type ProbeName = (typeof probeNames)[number]
type HttpGet = NonNullable<Probe['httpGet']>

function probesOf(manifest: Manifest | undefined): readonly (readonly [ProbeName, HttpGet])[] {
  return probeNames.flatMap((name) => {
    const httpGet = manifest?.container[name]?.httpGet
    return httpGet ? [[name, httpGet] as const] : []
  })
}

const portOf = ({ container }: Manifest, { port }: HttpGet): string =>
  String(container.ports?.find(({ name }) => name === port)?.containerPort ?? port)

/** kubeadm records the API server's address in this annotation. */
function recordedEndpoint({ manifest }: Site): Address | undefined {
  return addressOf(manifest?.pod.metadata.annotations?.['kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint'] ?? '')
}

/** Returns the ports that the kubelet can probe. */
function servedPorts(site: Site): readonly string[] {
  if (site.component === 'etcd')
    return addressesOf([...listFlag(site, 'listen-metrics-urls'), ...listFlag(site, 'listen-client-urls')]).map(({ port }) => port)
  return [site.flags.get('secure-port') ?? String(site.defaults.container.ports?.[0]?.containerPort)]
}

export const wrongSecurePort: Rule = async (site) => {
  const { manifest, component, flags, defaults, view } = site
  const port = flags.get('secure-port')
  if (!manifest || port === undefined || port.includes('$(')) return undefined
  const probed = probesOf(manifest).map(([, httpGet]) => portOf(manifest, httpGet))
  const usual = recordedEndpoint(site)?.port ?? String(defaults.container.ports?.[0]?.containerPort)
  const [probedPort] = probed
  if (probedPort !== undefined && !probed.includes(port) && port !== usual)
    return wrongFlag(site, 'secure-port', `but the kubelet probes ${component} on port ${probedPort}`, probedPort)
  if (component !== 'kube-apiserver' || port === '6443') return undefined
  // The port was changed in the whole manifest if both local clients still use another port of the same address.
  const kubeconfigs = await Promise.all(['scheduler', 'controller-manager'].map((name) => view.file(`/etc/kubernetes/${name}.conf`)))
  const [first, second] = addressesOf(kubeconfigs.map((text) => serverIn(text) ?? ''))
  if (!first || first.port !== second?.port || first.port === port || first.host !== flags.get('advertise-address')) return undefined
  if (!view.canRun || !(await cannotReach(site.view, first.host, first.port))) return undefined
  const problem = wrongFlag(site, 'secure-port', `but its clients connect to port ${first.port}`, first.port)
  return {
    ...problem,
    remedy: `Change port ${port} to ${first.port} in the whole file.`,
    edits: [`s|\\b${Number(port)}\\b|${first.port}|`],
  }
}

export const wrongProbe: Rule = (site) => {
  const { manifest, component, text, defaults } = site
  const ports = servedPorts(site)
  const [served] = ports
  if (!manifest || served === undefined || !/^\d+$/.test(served)) return undefined
  const probes = probesOf(manifest)
  const problem = (name: ProbeName, field: string, from: string, to: string, why: string): Problem => ({
    what: `sets the ${field} of its ${name} to ${from}, but ${why}`,
    mentions: [{ role: 'value', text: from }],
    remedy: `Set the ${field} of the probe to ${to}.`,
    edits: [replaceField(text, field, from, to, lineOf(text, `${name}:`))],
  })
  for (const [name, httpGet] of probes) {
    const { host = '', path = '/', scheme = 'HTTP' } = httpGet
    const port = portOf(manifest, httpGet)
    if (!ports.includes(port)) {
      const wrong = problem(name, 'port', port, served, `${component} listens on port ${served}`)
      return port === String(httpGet.port) ? wrong : { ...wrong, edits: [replaceField(text, 'containerPort', port, served)] }
    }
    const usual = defaults.container[name]?.httpGet ?? defaults.container.livenessProbe?.httpGet
    if (!/^\/(healthz?|livez|readyz|ping|metrics|version)([/?]|$)/.test(path))
      return problem(name, 'path', path, usual?.path ?? '/healthz', `${component} does not serve that path`)
    if (component !== 'etcd' && scheme !== 'HTTPS') return problem(name, 'scheme', scheme, 'HTTPS', `${component} serves only HTTPS`)
    const usualHost = recordedEndpoint(site)?.host ?? '127.0.0.1'
    const ownHosts = ['', usualHost, site.flags.get('advertise-address'), site.flags.get('bind-address')]
    if (site.isFailing && !isLoopback(host) && !ownHosts.includes(host))
      return problem(name, 'host', host, usualHost, `${component} listens on ${usualHost}`)
  }
  return undefined
}

/** Finds probes that --anonymous-auth=false rejects. The kubelet sends no credentials, unless the probe has a header for them. */
export const unauthenticatedProbe: Rule = (site) => {
  if (site.component !== 'kube-apiserver' || site.flags.get('anonymous-auth') !== 'false') return undefined
  const hasCredentials = ({ httpHeaders = [] }: HttpGet) => httpHeaders.some(({ name }) => /^authorization$/i.test(name))
  if (probesOf(site.manifest).every(([, httpGet]) => hasCredentials(httpGet))) return undefined
  return {
    ...wrongFlag(site, 'anonymous-auth', "so kube-apiserver rejects the kubelet's probes with 401", undefined),
    remedy: 'Remove --anonymous-auth. To allow anonymous requests only to /livez and /readyz, use --authentication-config.',
  }
}

/** Returns the IP addresses of the host, or none if they are unknown. */
export async function hostAddresses({ view }: Site): Promise<readonly string[]> {
  if (!view.canRun) return []
  const { stdout } = await view.run(['ip', '-o', 'address'])
  return [...stdout.matchAll(/\binet6? ([\da-f.:]+)/g)].map(([, address = '']) => address)
}

/** Returns whether the text is an IP address that the host is known not to have. */
export const isForeign = (host: string, addresses: readonly string[]): boolean =>
  addresses.length > 0 && parseIp(host) !== undefined && !isLoopback(host) && !isWildcard(host) && !addresses.includes(host)

export const wrongBindAddress: Rule = async (site) => {
  const bound = site.flags.get('bind-address')
  const probed = mostFrequent(probesOf(site.manifest).map(([, { host }]) => host))
  if (bound === undefined || isWildcard(bound) || !probed || !parseIp(probed) || probed === bound) return undefined
  // The nodes of `quorate up` that are only directories all listen on the loopback address.
  if (!site.view.canRun)
    return isLoopback(bound) ? undefined : wrongFlag(site, 'bind-address', 'but the nodes of this cluster listen on 127.0.0.1', '127.0.0.1')
  const expected = site.component === 'kube-apiserver' ? '0.0.0.0' : probed
  return wrongFlag(site, 'bind-address', `but the kubelet probes ${site.component} at ${probed}`, expected)
}

export const wrongAdvertiseAddress: Rule = async (site) => {
  const advertised = site.flags.get('advertise-address')
  const recorded = recordedEndpoint(site)
  if (advertised === undefined || !recorded || advertised.includes('$(') || isWildcard(advertised)) return undefined
  const wrong = wrongFlag(site, 'advertise-address', `which is not an address of ${site.host.node}`, recorded.host)
  if (!site.view.canRun || parseIp(advertised) === undefined) return advertised === recorded.host ? undefined : wrong
  const addresses = await hostAddresses(site)
  // Accept a public address that is forwarded to the host.
  if (!isForeign(advertised, addresses) || !(await cannotReach(site.view, advertised, recorded.port))) return undefined
  if (advertised !== recorded.host) return wrong
  // Accept a working API server, because many NAT gateways do not forward a host's connections to its own public address.
  if (!site.isFailing && hasWorkingEndpoint(site.hosts)) return undefined
  return {
    ...wrong,
    remedy: `Assign the address ${advertised} to ${site.host.node} again. Its certificates and kubeconfig files also contain that address.`,
    evidence: [`the host has ${addresses.filter((address) => !isLoopback(address)).join(', ')}`],
    edits: [],
  }
}

export const portTaken: Rule = async ({ log, view, component }) => {
  const port = log.map((line) => matchOf('portInUse', line)?.port).findLast(Boolean)
  if (port === undefined) return undefined
  const sockets = view.canRun ? await view.run(['ss', '-Hltnp', `sport = :${port}`]) : undefined
  if (sockets?.code === 0 && sockets.stdout.trim() === '') return undefined
  const [, program, pid] = /\("([^"]+)",pid=(\d+)/.exec(sockets?.stdout ?? '') ?? []
  const cgroups = pid === undefined ? undefined : await view.file(`/proc/${pid}/cgroup`)
  const unit = /system\.slice\/([^/\s]+\.service)$/m.exec(cgroups ?? '')?.[1]
  const owner = pid === undefined ? 'another process' : `${unit ?? program} (PID ${pid})`
  return {
    what: `makes ${component} listen on port ${port}, which ${owner} already uses`,
    remedy: 'Stop that process, or move it to another port.',
    scripts: [unit ? sh`systemctl stop ${unit}` : sh`ss -ltnp sport = :${port}`],
  }
}
