/**
 * Builds DNS servers from the server blocks of a parsed Corefile. The plugins of a block are set up in CoreDNS's fixed order, regardless
 * of their order in the file. They form one chain, which all zones and ports of the block share.
 */
import { joinHostPort } from '../base/host-port.js'
import { failure, type Handler } from './answer.js'
import type { Directive, ServerBlock } from './corefile/corefile.js'
import { CorefileError } from './corefile/error.js'
import type { DnsDeps, InstanceState, Link, Plugin, Setup } from './plugin.js'
import { knownPlugins, pluginOf } from './plugins/registry.js'
import { DnsServer, type Site } from './server.js'
import { rcodes } from './wire/constants.js'
import { QuorateError } from '../base/errors.js'

export interface Endpoint {
  /** An empty host means all addresses. */
  readonly host: string
  readonly port: number
}

export interface Configured {
  readonly endpoints: readonly (Endpoint & { readonly server: DnsServer; readonly zones: readonly string[] })[]
  /** Holds the plugin links in the order in which they start. */
  readonly instance: InstanceState
}

/** Throws CorefileError, or a QuorateError if a plugin's dependency fails. */
export function configure(blocks: readonly ServerBlock[], deps: DnsDeps): Configured {
  const bySocket = new Map<string, Endpoint & { sites: Site[]; unmatched: Link[] }>()
  const servers = new Map<string, DnsServer>()
  const instance: InstanceState = { links: [], ending: false }
  for (const block of blocks) {
    const { chain, hosts } = setUp(block, deps, { servers, instance })
    instance.links.push(...chain)
    const handler = chain.reduceRight<Handler>((next, { link }) => link.handler?.(next) ?? next, noNext)
    const observers = chain.flatMap(({ link }) => (link.observe ? [link] : []))
    const metrics = chain.flatMap(({ name, link }) => (name === 'prometheus' ? [link] : []))
    for (const { zone, port } of block.keys)
      for (const host of hosts.length === 0 ? [''] : hosts) {
        const key = `${host}\0${port}`
        const socket = bySocket.get(key) ?? { host, port, sites: [], unmatched: [] }
        bySocket.set(key, socket)
        if (socket.sites.some((site) => site.zone === zone))
          throw new CorefileError(block, `cannot serve dns://${zone}:${port} - it is already defined`)
        socket.sites.push({ zone, handler, observers })
        if (socket.unmatched.length === 0) socket.unmatched.push(...metrics)
      }
  }
  const { clock, random, log, metrics } = deps
  const endpoints = [...bySocket.values()].map(({ host, port, sites, unmatched }) => {
    const server = new DnsServer({
      name: serverName(host, port),
      sites,
      unmatched,
      clock,
      random,
      log,
      metrics,
    })
    servers.set(`${host}\0${port}`, server)
    return { host, port, server, zones: sites.map(({ zone }) => zone) }
  })
  return { endpoints, instance }
}

function serverName(host: string, port: number): string {
  return `dns://${joinHostPort(host, port)}`
}

const noNext: Handler = () => failure(rcodes.SERVFAIL, 'no next plugin found')

interface Linked {
  readonly name: string
  readonly link: Link
}

interface Shared {
  readonly servers: ReadonlyMap<string, DnsServer>
  readonly instance: InstanceState
}

function setUp(block: ServerBlock, deps: DnsDeps, { servers, instance }: Shared): { chain: Linked[]; hosts: string[] } {
  const byName = new Map<string, Directive[]>()
  for (const directive of block.directives) {
    assertImplemented(directive)
    byName.set(directive.name, [...(byName.get(directive.name) ?? []), directive])
  }
  const plugins = new Map<string, Link>()
  const hosts: string[] = []
  const port = block.keys[0]?.port ?? 53
  const own = () => servers.get(`${hosts[0] ?? ''}\0${port}`)
  const setup: Setup = {
    ...deps,
    block,
    zones: block.keys.map(({ zone }) => zone),
    port,
    // The name uses the block's first port, and its first address once `bind` has been set up.
    get server() {
      return serverName(hosts[0] ?? '', port)
    },
    plugins,
    hosts,
    instance,
    boundPort: () => own()?.port || port,
    resolve: (query) => {
      const server = own()
      return server ? server.resolve(query) : Promise.resolve(failure(rcodes.SERVFAIL))
    },
  }
  const chain: Linked[] = []
  for (const name of knownPlugins) {
    const directives = byName.get(name)
    if (!directives) continue
    const link = setUpPlugin(pluginOf(name) as Plugin, directives, setup)
    plugins.set(name, link)
    chain.push({ name, link })
  }
  return { chain, hosts }
}

function setUpPlugin(plugin: Plugin, directives: readonly Directive[], setup: Setup): Link {
  try {
    return plugin.setup(directives, setup)
  } catch (error) {
    if (error instanceof CorefileError) throw CorefileError.inPlugin(plugin.name, error)
    if (error instanceof QuorateError) throw new QuorateError(error.code, `plugin/${plugin.name}: ${error.message}`, { cause: error })
    throw error
  }
}

function assertImplemented(directive: Directive): void {
  const { name } = directive
  if (pluginOf(name)) return
  if (knownPlugins.includes(name)) throw new CorefileError(directive, `Quorate does not implement the CoreDNS plugin '${name}'`)
  throw new CorefileError(directive, `Unknown directive '${name}'`)
}
