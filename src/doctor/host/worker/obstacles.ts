/** Finds the setting of a host that keeps it from reaching a server: an entry in /etc/hosts or a route. */
import { isIP } from 'node:net'
import { sh } from '../../../base/shell-word.js'
import type { Hosts } from '../host.js'
import { ifReadable, isVisible, type VisibleHost } from '../per-host.js'
import { replaceMatch, sedLiteral, withNetworkBackup } from '../../checks/scripts.js'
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
  const { stdout } = await host.view.run(['ip', 'route', 'show', 'match', ip])
  const [route] = /^(?:blackhole|unreachable|prohibit) \S+/m.exec(stdout) ?? []
  if (!route) return undefined
  return {
    cause: `a route on ${host.node} blocks connections to the API server at ${ip}:${port}: ${route}`,
    evidence: [],
    remedy: 'Delete it, and remove it from any file that restores it at boot.',
    commands: [host.view.command(withNetworkBackup('routes', sh`ip route del ${route.split(' ')}`))],
  }
}

/** Returns the first address to which the host resolves a name. */
export async function resolve(view: HostView, name: string): Promise<string | undefined> {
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
