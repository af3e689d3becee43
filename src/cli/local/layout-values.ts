/** Parses the flags that set zones, registries, and the labels, taints and capacity of nodes. A repeated flag adds to the earlier values. */
import { InvalidArgumentError } from 'commander'
import { isQuantity, quantityMilliValue } from '../../api/quantity.js'
import type { Taint } from '../../api/types/core-v1.js'
import { isLabelValue, isPort, isQualifiedName, isSubdomain } from '../../api/validation/names.js'
import { labelError, parseTaint } from '../../local/config/layout/node-values.js'
import type { RegistryMirror } from '../../local/config/layout/settings.js'

const zonesMax = 26
/** The name becomes part of a path in a tar archive, which has 100 bytes for it. */
const registryLengthMax = 64

export function zoneName(text: string): string {
  if (text === '' || !isLabelValue(text)) throw new InvalidArgumentError('Specify a zone name that is a valid label value, such as zone-a.')
  return text
}

export function zoneList(text: string): string[] {
  if (!/^\d+$/.test(text)) return [...new Set(itemsOf(text).map(zoneName))]
  const length = Number(text)
  if (length < 1 || length > zonesMax) throw new InvalidArgumentError(`Specify 1 to ${zonesMax} zones, or list their names.`)
  return Array.from({ length }, (_, index) => `zone-${String.fromCharCode(97 + index)}`)
}

export function labels(text: string, earlier: Record<string, string> = {}): Record<string, string> {
  const pairs = pairsOf(text)
  const [error] = pairs.flatMap(([key, value]) => labelError(key, value) ?? [])
  if (error) throw new InvalidArgumentError(`${error}. Write each label as KEY=VALUE.`)
  return { ...earlier, ...Object.fromEntries(pairs) }
}

export function taints(text: string, earlier: Taint[] = []): Taint[] {
  const all = [...earlier, ...itemsOf(text).map(parseTaint)]
  if (!all.every((taint) => taint !== undefined))
    throw new InvalidArgumentError('Write each taint as KEY=VALUE:EFFECT or KEY:EFFECT, with NoSchedule, PreferNoSchedule or NoExecute.')
  if (new Set(all.map(({ key, effect }) => `${key}:${effect}`)).size < all.length)
    throw new InvalidArgumentError('Specify each combination of key and effect only once.')
  return all
}

export function capacities(text: string, earlier: Record<string, string> = {}): Record<string, string> {
  const pairs = pairsOf(text)
  for (const [resource, quantity] of pairs) {
    const isExtended = resource.includes('/')
    if (!isQualifiedName(resource) || !(isExtended || /^(?:cpu|memory|pods|ephemeral-storage|hugepages-.+)$/.test(resource)))
      throw new InvalidArgumentError('Specify cpu, memory, pods, ephemeral-storage, hugepages-SIZE or a resource such as example.com/gpu.')
    if (!isQuantity(quantity) || quantity.startsWith('-')) throw new InvalidArgumentError('Write each entry as in cpu=8 or memory=32Gi.')
    if ((isExtended || resource === 'pods') && quantityMilliValue(quantity) % 1_000 !== 0)
      throw new InvalidArgumentError(`Specify a whole number for ${resource}.`)
  }
  return { ...earlier, ...Object.fromEntries(pairs) }
}

export function registryAddress(text: string): string {
  if (!text.includes(':') || !isRegistry(text))
    throw new InvalidArgumentError('Specify HOST:PORT without a scheme, such as localhost:5001.')
  return text
}

export function registryMirrors(text: string, earlier: RegistryMirror[] = []): RegistryMirror[] {
  const [, registry = 'docker.io', address = ''] = /^(?:([^=/]+)=)?(.*)$/s.exec(text) ?? []
  const url = URL.canParse(address) ? new URL(address) : undefined
  if (!isRegistry(registry) || !url || !/^https?:$/.test(url.protocol) || url.search || url.hash)
    throw new InvalidArgumentError('Specify URL or REGISTRY=URL, such as quay.io=https://mirror.example.com.')
  if (url.username || url.password) throw new InvalidArgumentError('Specify a URL without credentials. Use an imagePullSecret for them.')
  if (url.protocol === 'https:' && /^(?:localhost|127\.[\d.]+|\[::1\])$/.test(url.hostname))
    throw new InvalidArgumentError('A mirror on the loopback address must use http://.')
  return [...earlier, { registry, url: url.href }]
}

function isRegistry(text: string): boolean {
  const [host = '', port = '443', ...rest] = text.split(':')
  return text.length <= registryLengthMax && rest.length === 0 && isSubdomain(host) && /^\d+$/.test(port) && isPort(Number(port))
}

function itemsOf(text: string): string[] {
  return text.split(',').map((item) => item.trim())
}

function pairsOf(text: string): (readonly [key: string, value: string])[] {
  return itemsOf(text).map((item) => [item.replace(/=.*/s, ''), item.replace(/^[^=]*=?/, '')])
}
