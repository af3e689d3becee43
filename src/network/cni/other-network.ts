/** Recognizes the CNI configurations of other pod networks. Pure. */
import { isRecord } from '../../base/record.js'
import { conflistName } from './conflist.js'

export interface CniConfig {
  /** The file name. A runtime uses only the configuration whose name sorts first. */
  readonly name: string
  /** The plugins that it calls, or undefined if a runtime could not load it. */
  readonly plugins: readonly string[] | undefined
}

export interface OtherNetworks {
  /** The configuration that a runtime uses instead of the built-in one. */
  readonly preceding: CniConfig | undefined
  /** The names of the configurations that the built-in one hides. */
  readonly hidden: readonly string[]
}

export function parseCniConfig(name: string, text: string): CniConfig {
  let document: unknown
  try {
    document = JSON.parse(text)
  } catch {
    return { name, plugins: undefined }
  }
  const entries: unknown = name.endsWith('.conflist') && isRecord(document) ? document.plugins : [document]
  const types = Array.isArray(entries) ? entries.map((entry: unknown) => (isRecord(entry) ? entry.type : undefined)) : []
  return { name, plugins: types.length > 0 && types.every((type) => typeof type === 'string') ? types : undefined }
}

export function otherNetworks(configs: readonly CniConfig[]): OtherNetworks {
  // Multus assigns no addresses. It delegates to the next configuration, which can be the built-in one.
  const others = configs.filter(({ plugins }) => !plugins?.[0]?.startsWith('multus')).sort((a, b) => (a.name < b.name ? -1 : 1))
  return {
    preceding: others.find(({ name }) => name < conflistName),
    hidden: others.map(({ name }) => name).filter((name) => name > conflistName),
  }
}
