import { escapeText } from '../../base/terminal-text.js'
import type { Frame } from '../live-cluster.js'
import type { NodeView, Overview, Update } from '../model.js'

/** Escapes the control characters in every string, which could otherwise reorder text on the page or hide in a copied command. */
export function pageJson(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) => (typeof each === 'string' ? escapeText(each) : each))
}

interface Section {
  readonly value: unknown
  readonly text: string
  readonly version: number
}

/** Remembers when each section and node last changed, so that a poll of an idle cluster of thousands of nodes returns few bytes. */
export class ChangeLog {
  #version = 0
  readonly #sections = new Map<string, Section>()
  #nodes: ReadonlyMap<string, NodeView> = new Map()
  /** It also has the nodes that were removed. */
  readonly #nodeVersions = new Map<string, number>()

  /** Returns the changes up to a frame. `known` is the version of the page's last update, or 0. */
  since(known: number, { nowMs, overview, nodes }: Frame): Update {
    this.#version++
    this.#recordSections(overview)
    this.#recordNodes(nodes)
    const sections = [...this.#sections].filter(([, { version }]) => version > known).map(([name, { value }]) => [name, value])
    const changed: string[] = []
    for (const [name, version] of this.#nodeVersions) if (version > known) changed.push(name)
    return {
      version: this.#version,
      nowMs,
      isFirst: known === 0,
      overview: Object.fromEntries(sections) as Partial<Overview>,
      nodes: changed.flatMap((name) => nodes.get(name) ?? []),
      removedNodes: changed.filter((name) => !nodes.has(name)),
    }
  }

  #recordSections(overview: Overview): void {
    for (const [name, value] of Object.entries(overview)) {
      const last = this.#sections.get(name)
      // The result of a rehearsal is too large to serialize for every poll.
      if (last && last.value === value) continue
      const text = JSON.stringify(value)
      this.#sections.set(name, { value, text, version: last?.text === text ? last.version : this.#version })
    }
  }

  #recordNodes(nodes: ReadonlyMap<string, NodeView>): void {
    const last = this.#nodes
    if (nodes === last) return
    this.#nodes = nodes
    for (const [name, node] of nodes) if (!isSame(node, last.get(name))) this.#nodeVersions.set(name, this.#version)
    for (const name of last.keys()) if (!nodes.has(name)) this.#nodeVersions.set(name, this.#version)
  }
}

/** Every NodeView has the same keys. Comparing them is much cheaper than serializing thousands of nodes several times a second. */
function isSame(node: NodeView, last: NodeView | undefined): boolean {
  if (!last) return false
  const keys = Object.keys(node) as (keyof NodeView)[]
  return keys.every((key) => node[key] === last[key] || (key === 'podSample' && JSON.stringify(node[key]) === JSON.stringify(last[key])))
}
