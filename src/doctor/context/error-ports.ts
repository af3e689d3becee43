/** Compares the port and path that a probe or a Service uses with those in the server's configuration. */
import type { Probe } from '../../api/types/core-v1.js'
import { hasWord, type Setting, type Settings } from '../../dependencies/settings.js'
import { factOf } from '../logs/facts.js'
import { isSlip } from '../typos.js'
import { pathsIn, unmountedVolume } from './error-paths.js'

const listening =
  /(?:(?:listen|bind)[\w-]*\W{1,4}(?:\S*:)?|(?:^|[\s"{]|--|(?:HTTP|SERVER|APP)_)port\W{1,4}|^-p |0\.0\.0\.0:)(\d{2,5})\b(?!\.)/i

/** Returns a clause if no setting has the port, and one makes the container listen on another. */
export function otherPort({ all, container }: Settings, wanted: number | string): string | undefined {
  const port = container.ports?.find(({ name }) => name === wanted)?.containerPort ?? wanted
  if (all.some(({ value }) => hasWord(value, String(port)))) return undefined
  const listeners = all.flatMap(({ name, value, source }, at) => {
    // Skip a variable that holds a document, such as the probes of another container.
    if (name && /^[[{]/.test(value ?? '')) return []
    const flag = /^-[\w-]+$/.exec(all[at - 1]?.value ?? '')?.[0] ?? ''
    const number = listening.exec(`${name || flag} ${value}`)?.[1]
    return number ? [{ number, source }] : []
  })
  // Prefer an undeclared port, because one that the container declares has another purpose.
  const meant =
    listeners.find(({ number }) => !container.ports?.some(({ containerPort }) => String(containerPort) === number)) ?? listeners[0]
  return meant && `${meant.source} sets port ${meant.number} instead of ${port === wanted ? '' : 'containerPort '}${port}`
}

/** Returns a clause if one container of a pod calls a loopback port, and another is set to listen on a different one. */
export function loopbackMismatch(containers: readonly Settings[], errors: readonly string[]): string | undefined {
  const refused = errors.filter((line) => factOf(line)?.kind === 'connection-refused').join('\n')
  const port = /(?:127\.0\.0\.1|localhost|\[::1\]):(\d+)/.exec(refused)?.[1]
  if (!port) return undefined
  const caller = containers.flatMap(({ all }) => all).find(({ value }) => hasWord(value, port))
  const server = containers.map((settings) => otherPort(settings, port)).find(Boolean)
  return caller && server && `${caller.source} has the loopback port ${port}, but ${server}`
}

/** Returns a clause that explains the result of a failed probe. */
export function probeMismatch(settings: Settings, { httpGet, tcpSocket, grpc }: Probe, result: string): string | undefined {
  const { port } = httpGet ?? tcpSocket ?? grpc ?? {}
  const { ports = [] } = settings.container
  const named = ports.find(({ name }) => name === port)
  if (port === undefined) return undefined
  if (typeof port === 'string' && !named) return `none of its ports has the name ${port}`
  if (factOf(result)?.kind === 'connection-refused')
    return otherPort(settings, port) ?? (named && `port ${port} is containerPort ${named.containerPort}`)
  if (!httpGet || !result) return undefined
  if (/statuscode: 400|EOF|malformed HTTP|HTTPS client|socket hang up|reset|tls:|SSL/.test(result))
    return `the probe has the scheme ${httpGet.scheme ?? 'HTTP'}`
  const { path = '/' } = httpGet
  const having = (isWanted: (each: string) => boolean): Setting | undefined =>
    settings.all.find(({ value = '' }) => pathsIn(value).some(isWanted))
  const near = having((each) => each === path) ? undefined : having((each) => isSlip(each, path))
  if (near) return `${near.source} spells the path of the probe differently`
  if (!/statuscode: 40[345]/.test(result)) return undefined
  const file = settings.files.find((each) => path.length > 1 && each.path.endsWith(path.slice(path.lastIndexOf('/'))))
  if (file) return `volume ${file.mount.name} has that file under the mountPath ${file.mount.mountPath}`
  return unmountedVolume(settings) ?? (path === '/' ? 'the probe has the default path' : undefined)
}
