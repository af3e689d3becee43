/**
 * Renders /flagz (KEP-4828) and /statusz (KEP-4827) as text, or as JSON or YAML for a client that names their kind. The caller authorizes
 * the request.
 */
import { notAcceptable } from '../../api/status.js'
import { gitVersion } from '../../api/version.js'
import { type Clock, timestamp } from '../../base/clock.js'
import { encodeValue } from '../rest/encode.js'
import { clausesOf } from '../rest/negotiation.js'
import type { NegotiatedPage } from './page.js'

export interface ZPagesOptions {
  readonly component: string
  readonly clock: Clock
  /** The value of each flag. Without it, there is no /flagz, because the component has no command line. */
  readonly flags?: Readonly<Record<string, string>> | undefined
  /** The reported Kubernetes version, such as "v1.37.0". */
  readonly version?: string
  /** The component's other diagnostic paths. */
  readonly paths: readonly string[]
}

/** Returns undefined for any other path. */
export type ZPages = (path: string, accept: string | undefined) => NegotiatedPage | undefined

interface Content {
  readonly kind: 'Flagz' | 'Statusz'
  readonly fields: object
  readonly lines: readonly string[]
}

const group = 'config.k8s.io'
const deprecatedVersion = 'v1alpha1'
const versions: readonly string[] = [deprecatedVersion, 'v1beta1']
const textTypes: readonly string[] = ['text/plain', 'text/*', '*/*']
const structuredTypes: ReadonlyMap<string, 'json' | 'yaml'> = new Map([
  ['application/json', 'json'],
  ['application/*', 'json'],
  ['application/yaml', 'yaml'],
])
// words-ok: copies upstream's header
const warning =
  'Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.'

export function zPages(options: ZPagesOptions): ZPages {
  const { component, clock, flags } = options
  const startedMs = clock.now()
  return (path, accept) => {
    if (path === '/statusz') return render(component, statusOf(options, startedMs), accept)
    if (path !== '/flagz' || !flags) return undefined
    const lines = Object.entries(flags).map(([name, value]) => `${name}=${value}`)
    return render(component, { kind: 'Flagz', fields: { flags }, lines }, accept)
  }
}

function statusOf({ clock, flags, paths: others, version = gitVersion }: ZPagesOptions, startedMs: number): Content {
  const uptimeSeconds = Math.max(0, Math.floor((clock.now() - startedMs) / 1000))
  const startTime = timestamp(startedMs)
  const binaryVersion = version.slice(1)
  const emulationVersion = binaryVersion.split('.', 2).join('.')
  const paths = [...others, ...(flags ? ['/flagz'] : [])].sort()
  const twoDigits = (value: number): string => String(Math.floor(value) % 60).padStart(2, '0')
  return {
    kind: 'Statusz',
    fields: { startTime, uptimeSeconds, goVersion: '', binaryVersion, emulationVersion, paths },
    lines: [
      '',
      `Started: ${startTime}`,
      `Up: ${Math.floor(uptimeSeconds / 3600)} hr ${twoDigits(uptimeSeconds / 60)} min ${twoDigits(uptimeSeconds)} sec`,
      `Binary version: ${binaryVersion}`,
      `Emulation version: ${emulationVersion}`,
      `Paths: ${paths.join(' ')}`,
    ],
  }
}

function render(component: string, { kind, fields, lines }: Content, accept: string | undefined): NegotiatedPage {
  const page = kind.toLowerCase()
  for (const { type, parameters } of clausesOf(accept?.trim() || '*/*')) {
    if (textTypes.includes(type))
      return { status: 200, type: 'text/plain; charset=utf-8', body: ['', `${component} ${page}`, warning, ...lines, ''].join('\n') }
    const encoding = structuredTypes.get(type)
    const version = parameters.get('v') ?? ''
    if (!encoding || parameters.get('g') !== group || parameters.get('as') !== kind || !versions.includes(version)) continue
    const { contentType, bytes } = encodeValue(
      { kind, apiVersion: `${group}/${version}`, metadata: { name: component }, ...fields },
      encoding,
    )
    const deprecation = `299 - "This version of the ${page} endpoint is deprecated. Please use a newer version."`
    return { status: 200, type: contentType, body: bytes, headers: version === deprecatedVersion ? { warning: deprecation } : {} }
  }
  const { status } = notAcceptable('only the following media types are accepted: application/json, application/yaml, text/plain')
  return { status: 406, type: 'application/json', body: encodeValue(status, 'json').bytes }
}
