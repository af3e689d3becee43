/** Chooses the proxy for a server from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, by the rules of Go's net/http that kubectl follows. */
import { BlockList, isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import { QuorateError } from '../../base/errors.js'
import { type Address, addressOf } from './address.js'

const schemes = new Set(['http:', 'https:', 'socks5:', 'socks5h:'])
const loopback = ['127.0.0.0/8', '::1']

/** Returns undefined unless the text is an http, https or socks5 URL. */
export function parseProxyUrl(text: string): URL | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined
  return url && schemes.has(url.protocol) && url.hostname !== '' ? url : undefined
}

/** Returns undefined for a direct connection. Throws QuorateError BadProxy if the variable that applies is not a proxy URL. */
export function proxyFromEnvironment(server: string, env: NodeJS.ProcessEnv): URL | undefined {
  const url = new URL(server)
  const upper = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'
  const name = env[upper] ? upper : upper.toLowerCase()
  const value = env[name]?.trim()
  if (!value || isExempt(addressOf(url), env.NO_PROXY || env.no_proxy || '')) return undefined
  const proxy = parseProxyUrl(value.includes('://') ? value : `http://${value}`)
  if (proxy) return proxy
  // The value is not shown, because it may contain a password.
  throw new QuorateError('BadProxy', `${name} is not an http, https or socks5 URL`, {
    remedy: `Set it to a URL such as http://proxy.example.com:3128, or add ${url.hostname} to NO_PROXY.`,
  })
}

function isExempt(address: Address, noProxy: string): boolean {
  if (address.host === 'localhost') return true
  return [...loopback, ...noProxy.split(',')].some((entry) => matches(entry.trim().toLowerCase(), address))
}

function matches(entry: string, { host, port }: Address): boolean {
  if (entry === '*') return true
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? []
  if (network) return isInNetwork(host, network, Number(bits))
  const [, name = entry, onlyPort] = /^\[(.*)\]:(\d*)$/.exec(entry) ?? /^([^:]*):(\d*)$/.exec(entry) ?? []
  if (name === '' || (onlyPort && Number(onlyPort) !== port)) return false
  if (isIP(name)) return isInNetwork(host, name, addressBits(name))
  if (isIP(host)) return false
  // "example.com" covers the domain and its subdomains; ".example.com" and "*.example.com" cover only the subdomains.
  const domain = name.replace(/^\*?\./, '')
  const ascii = domainToASCII(domain) || domain
  return host.endsWith(`.${ascii}`) || (domain === name && host === ascii)
}

const addressBits = (ip: string): number => (isIP(ip) === 4 ? 32 : 128)
const familyOf = (ip: string): 'ipv4' | 'ipv6' => (isIP(ip) === 4 ? 'ipv4' : 'ipv6')

function isInNetwork(host: string, network: string, bits: number): boolean {
  if (!isIP(host) || !isIP(network) || bits > addressBits(network)) return false
  // BlockList would find every IPv4 address in ::/0.
  if (isIP(host) === 4 && isIP(network) === 6 && bits < 96) return false
  const list = new BlockList()
  list.addSubnet(network, bits, familyOf(network))
  return list.check(host, familyOf(host))
}
