/** Confirms the names that a cause reports as missing or unknown. A cause can quote a log, so its wording alone proves nothing. */
import { targetsOf } from '../../checks/network/client-targets.js'
import { isSlip } from '../../typos.js'

/** The places of a host name in a script or file: in a URL, before a port, and as the argument of a network tool. */
const hostForms = [
  /:\/\/(?:\S{0,500}@)?([\w.-]+)/g,
  /(?<![^\s"'=,])([\w.-]+):\d{2,5}(?![^\s"',;/])/g,
  /(?:\b(?:nslookup|getent hosts|dig|ping|nc)(?: -\w+| \d+)* | -h |--host[= ])([\w.-]+)/g,
]
const variableReference = /\$\((\w+)\)/g
const longFlag = /(?<![\w-])--([\w.-]+)/g

const captured = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = '']) => name)

/** The hosts, variables and flags that objects and configuration files refer to. */
export class Mentions {
  /** The names of the variables and ConfigMap keys that have each value. */
  readonly #settings = new Map<string, Set<string>>()

  /** Adds a command line, a configuration file, or the value of the variable `name`. */
  add(value: string, name = ''): void {
    this.#settings.set(value, (this.#settings.get(value) ?? new Set<string>()).add(name))
  }

  /** Returns the names in the text of causes that a setting uses in the same role, or that nearly equal one of the cluster's `names`. */
  confirmed(text: string, names: readonly string[], aliases: ReadonlyMap<string, ReadonlySet<string>>): string[] {
    const services = captured(text, /Service ([\w-]+\/[\w-]+)(?:, which)? does not exist/g).flatMap((key) => key.split('/'))
    const hostLabels = new Set(services.length > 0 ? this.#hosts(aliases).flatMap((host) => host.split('.')) : [])
    const isNearMiss = (name: string): boolean =>
      names.some((each) => isSlip(each, name) || each.toUpperCase().replace(/[.-]/g, '_') === name)
    return [
      ...services.filter((label) => hostLabels.has(label)),
      ...captured(text, /\$\((\w+)\) is not expanded/g).filter((name) => this.#matches(variableReference).includes(name)),
      ...captured(text, /has no variable ([A-Z][A-Z\d_]+), but it sets/g).filter(isNearMiss),
      ...captured(text, /the unknown flag --([\w.-]+)/g).filter((name) => this.#matches(longFlag).includes(name)),
    ]
  }

  /** Returns every host with its labels, every variable and every flag. */
  all(aliases: ReadonlyMap<string, ReadonlySet<string>>): string[] {
    const hosts = this.#hosts(aliases).flatMap((host) => [host, ...host.split('.')])
    return [...hosts, ...this.#matches(variableReference), ...this.#matches(longFlag)]
  }

  #matches(pattern: RegExp): string[] {
    return [...this.#settings.keys()].flatMap((value) => captured(value, pattern))
  }

  #hosts(aliases: ReadonlyMap<string, ReadonlySet<string>>): string[] {
    const targets = [...this.#settings].flatMap(([value, keys]) =>
      [...keys].flatMap((key) => [key, ...(aliases.get(key) ?? [])]).flatMap((name) => targetsOf({ [name]: value })),
    )
    return [...targets.map(({ host }) => host), ...hostForms.flatMap((form) => this.#matches(form))]
  }
}
