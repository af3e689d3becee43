/** Finds the setting of a host that keeps it from reaching a server: an entry in /etc/hosts, a firewall rule or a route. */
import { isIP } from 'node:net'
import { sh } from '../../../base/shell-word.js'
import type { Hosts } from '../host.js'
import { ifReadable, isVisible, type VisibleHost } from '../per-host.js'
import { replaceMatch, sedLiteral, withNetworkBackup } from '../scripts.js'
import type { HostProblem } from '../service-problem.js'
import type { HostView } from '../view.js'
import { addressOf } from '../../../client/https/address.js'

export async function obstacleTo(host: VisibleHost, server: string, all: Hosts): Promise<HostProblem | undefined> {
  if (!URL.canParse(server)) return undefined
  const url = addressOf(new URL(server))
  const [name, port] = [url.host, String(url.port)]
  const ip = isIP(name) ? name : await resolve(host.view, name)
  const misresolved = isIP(name) ? undefined : await wrongAddress(host, name, ip, all)
  if (misresolved || !ip) return misresolved
  const obstacle = (await iptablesRule(host.view, ip, port)) ?? (await nftablesRule(host.view, ip, port)) ?? (await route(host.view, ip))
  return (
    obstacle && {
      cause: `${obstacle.kind} on ${host.node} blocks connections to the API server at ${ip}:${port}: ${obstacle.text}`,
      evidence: [],
      remedy: 'Delete it, and remove it from any file that restores it at boot.',
      commands: [host.view.command(obstacle.removal)],
    }
  )
}

async function resolve(view: HostView, name: string): Promise<string | undefined> {
  return /^\S+/.exec((await view.run(['getent', 'ahosts', '--', name])).stdout)?.[0]
}

/** Compares the address with the one that the other hosts get. A control plane node can map the name to itself. */
async function wrongAddress(
  { node, view }: VisibleHost,
  name: string,
  ip: string | undefined,
  all: Hosts,
): Promise<HostProblem | undefined> {
  const others = all.hosts.filter(isVisible).filter((host) => host.node !== node && host.view.canRun)
  const answers = (await Promise.all(others.map((host) => ifReadable(resolve(host.view, name))))).filter((each) => each !== undefined)
  const right = answers.find((each) => !/^(127\.|::1$)/.test(each))
  if (!ip)
    return {
      cause: `${node} cannot resolve ${name}, the name of the API server: neither /etc/hosts nor DNS has it`,
      evidence: right ? [`other hosts resolve it to ${right}`] : [],
      remedy: 'Add the name to /etc/hosts, or fix the DNS settings of the host.',
      commands: [view.command(right ? sh`echo ${right} ${name} >> /etc/hosts` : 'cat /etc/hosts /etc/resolv.conf')],
    }
  const entries = ((await view.file('/etc/hosts')) ?? '').split('\n').map((line) => line.replace(/#.*/, '').trim().split(/\s+/))
  if (!right || answers.includes(ip) || !entries.some(([address, ...names]) => address === ip && names.includes(name))) return undefined
  return {
    cause: `/etc/hosts on ${node} maps ${name}, the name of the API server, to ${ip} instead of ${right}`,
    evidence: [`other hosts resolve it to ${right}`],
    remedy: 'Correct the entry.',
    commands: [
      view.command(`${replaceMatch('/etc/hosts', `(\\s)${sedLiteral(name)}(\\s|$)`, '')} && ${sh`echo ${right} ${name} >> /etc/hosts`}`),
    ],
  }
}

interface Obstacle {
  readonly kind: string
  readonly text: string
  readonly removal: string
}

/** A rule applies if it names the address or the port, and names no other address or port. */
function applies(rule: string, ip: string, port: string): boolean {
  const address = /(?:-d|daddr) (\S+)/.exec(rule)?.[1]?.replace(/\/(32|128)$/, '')
  const ports = /dports? (\{[^}]*\}|\S+)/.exec(rule)?.[1]?.split(/[\s,{}]+/)
  return !/!|\budp\b/.test(rule) && (address ?? ports) !== undefined && (address ?? ip) === ip && (ports ?? [port]).includes(port)
}

async function iptablesRule(view: HostView, ip: string, port: string): Promise<Obstacle | undefined> {
  const { stdout } = await view.run(['iptables', '-S'])
  const text = stdout.split('\n').find((line) => /^-A (?!FORWARD|KUBE-).* -j (DROP|REJECT)/.test(line) && applies(line, ip, port))
  if (!text) return undefined
  const words = (text.match(/"[^"]*"|\S+/g) ?? []).slice(1).map((word) => word.replace(/^"|"$/g, ''))
  // The options are part of the rule, so they must stay options.
  const rule = words.map((word) => (/^--?[a-z][\w-]*$/.test(word) ? word : sh`${word}`)).join(' ')
  return { kind: 'an iptables rule', text, removal: withNetworkBackup('iptables', `iptables -D ${rule}`) }
}

async function nftablesRule(view: HostView, ip: string, port: string): Promise<Obstacle | undefined> {
  const { stdout } = await view.run(['nft', '--handle', '--numeric', 'list', 'ruleset'])
  let table: readonly string[] = []
  let chain = ''
  for (const line of stdout.split('\n').map((each) => each.trim())) {
    table = /^table (\S+) (\S+)/.exec(line)?.slice(1) ?? table
    chain = /^chain (\S+)/.exec(line)?.[1] ?? chain
    const [, rule, handle] = /^(.*\b(?:drop|reject)\b.*) # handle (\d+)$/.exec(line) ?? []
    if (rule && applies(rule, ip, port))
      return {
        kind: `an nftables rule in table ${table.join(' ')}`,
        text: rule,
        removal: withNetworkBackup('nftables', sh`nft delete rule ${table} ${chain} handle ${handle}`),
      }
  }
  return undefined
}

async function route(view: HostView, ip: string): Promise<Obstacle | undefined> {
  const { stdout } = await view.run(['ip', 'route', 'show', 'match', ip])
  const [text] = /^(?:blackhole|unreachable|prohibit) \S+/m.exec(stdout) ?? []
  return text ? { kind: 'a route', text, removal: withNetworkBackup('routes', sh`ip route del ${text.split(' ')}`) } : undefined
}
