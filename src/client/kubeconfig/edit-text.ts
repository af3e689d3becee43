/**
 * Edits the text of a kubeconfig so that it parses to given data. Only the characters of the changed values are replaced, so comments,
 * anchors, quoting, indentation and line ends stay everywhere else. The result is parsed again before it is returned.
 */
import { isDeepStrictEqual } from 'node:util'
import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  Lexer,
  type ParsedNode,
  parseAllDocuments,
  stringify,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml'
import { QuorateError } from '../../base/errors.js'
import { inputBudget } from '../../base/node/heap.js'
import { isRecord } from '../../base/record.js'
import { kubeconfigData } from './config.js'

export interface EditOptions {
  /** The name of the file, for messages. */
  readonly source: string
  /** Lets aliases show the new value of a scalar. Otherwise, and after any other change, an alias is replaced by the value that it had. */
  readonly aliasesFollow?: boolean
}

/** Throws QuorateError KubeconfigDamaged if the change cannot be made without affecting other data, or FileTooLarge. */
export function editKubeconfig(text: string, wanted: object, { source, aliasesFollow = false }: EditOptions): string {
  const before = kubeconfigData(text, source)
  if (isDeepStrictEqual(before, wanted)) return text
  inputBudget(source).memory.reserve(syntaxTreeBytes(text))
  try {
    const edited = new Editor(text, aliasesFollow).edit(before, wanted)
    const after = kubeconfigData(edited, source)
    if (aliasesFollow ? hasChanges(after, before, wanted) : isDeepStrictEqual(after, wanted)) return edited
  } catch {
    // Reported below: a line number in the edited text would not help.
  }
  throw new QuorateError('KubeconfigDamaged', `${source} uses YAML features that prevent a safe edit, so it was left unchanged`, {
    remedy: 'Simplify it (see "kubectl config view --raw"), or choose another file with --kubeconfig or KUBECONFIG.',
  })
}

/** Returns the approximate memory that the `yaml` library needs for a text. It builds a quoted string one character at a time. */
function syntaxTreeBytes(text: string): number {
  const bytesPer = { blank: 100, token: 380, quotedCharacter: 32 }
  let bytes = 0
  for (const token of new Lexer().lex(text)) {
    bytes += token.charAt(0) <= ' ' ? bytesPer.blank : bytesPer.token
    if (token.startsWith('"')) bytes += token.length * bytesPer.quotedCharacter
  }
  return bytes
}

/** Returns whether `actual` has every value in which `wanted` differs from `before`. */
function hasChanges(actual: unknown, before: unknown, wanted: unknown): boolean {
  if (isDeepStrictEqual(before, wanted)) return true
  if (typeof wanted !== 'object' || wanted === null) return actual === wanted
  const member = (value: unknown, key: string) => (value as Record<string, unknown> | null | undefined)?.[key]
  return Object.entries(wanted).every(([key, value]) => hasChanges(member(actual, key), member(before, key), value))
}

interface Splice {
  readonly from: number
  readonly to: number
  readonly text: string
}

/** YAML 1.1 quotes the words that Kubernetes would read as booleans or numbers. */
const blockStyle = { version: '1.1', lineWidth: 0, blockQuote: false, aliasDuplicateObjects: false } as const

const contains = (outer: ParsedNode, inner: ParsedNode): boolean => outer.range[0] <= inner.range[0] && inner.range[1] <= outer.range[1]

class Editor {
  readonly #original: string
  /** The same text with lone CRs as LFs, which the parser needs. Offsets are the same in both. */
  readonly #text: string
  readonly #aliasesFollow: boolean
  readonly #isJson: boolean
  readonly #indentSeq: boolean
  readonly #splices: Splice[] = []
  /** Nodes whose text is deleted. */
  readonly #deleted: ParsedNode[] = []
  /** Nodes with a change that must not show through an alias of them or of their ancestors. */
  readonly #unshared: ParsedNode[] = []

  constructor(text: string, aliasesFollow: boolean) {
    this.#original = text
    this.#text = text.replace(/\r(?!\n)/g, '\n')
    this.#aliasesFollow = aliasesFollow
    this.#isJson = /^\s*\{/.test(text)
    // kubectl does not indent lists, but a file that does keeps its style.
    this.#indentSeq = /^(clusters|contexts|users):.*\r?\n +-/m.test(this.#text)
  }

  edit(before: unknown, wanted: object): string {
    const documents = parseAllDocuments(this.#text, { version: '1.1', uniqueKeys: false })
    const document = documents.find(({ contents }) => isMap(contents))
    if (!document) this.#insertLines(documents.at(-1)?.contents?.range[1] ?? this.#text.length, wanted, 0)
    else {
      this.#update(document.contents as ParsedNode, before, wanted)
      visit(document, {
        Alias: (_, alias) => {
          const target = alias.resolve(document) as ParsedNode | undefined
          if (!target || this.#isDeleted(alias as ParsedNode)) return
          if (!this.#isDeleted(target) && !this.#unshared.some((node) => contains(target, node))) return
          const [from, to] = (alias as ParsedNode).range
          this.#splices.push({ from, to, text: JSON.stringify(target.toJS(document)) })
        },
      })
    }
    const lineEnd = /\r\n|\r|\n/.exec(this.#original)?.[0] ?? '\n'
    // The sort is stable, so insertions at one offset keep their order.
    return this.#splices
      .toSorted((a, b) => a.from - b.from || a.to - b.to)
      .reduceRight(
        (text, splice) => text.slice(0, splice.from) + splice.text.replaceAll('\n', lineEnd) + text.slice(splice.to),
        this.#original,
      )
  }

  /** `key` is the node's key, if the node is a value of a block mapping. */
  #update(node: ParsedNode, before: unknown, wanted: unknown, key?: ParsedNode): void {
    if (isDeepStrictEqual(before, wanted)) return
    if (isMap(node) && isRecord(before) && isRecord(wanted) && Object.keys(before).every((key) => key in wanted))
      this.#updateMap(node, before, wanted)
    else if (isSeq(node) && Array.isArray(before) && Array.isArray(wanted) && before.length > 0 && wanted.length > 0)
      this.#updateList(node, before, wanted)
    else this.#replace(node, wanted, key)
  }

  #updateMap(node: YAMLMap.Parsed, before: Record<string, unknown>, wanted: Record<string, unknown>): void {
    const added: [string, unknown][] = []
    for (const [key, value] of Object.entries(wanted)) {
      const pair = node.items.findLast((each) => isScalar(each.key) && each.key.source === key)
      if (pair?.value) this.#update(pair.value, before[key], value, node.flow ? undefined : pair.key)
      else if (!isDeepStrictEqual(before[key], value)) added.push([key, value])
    }
    if (added.length === 0) return
    this.#unshared.push(node)
    const last = node.items.at(-1)
    if (node.flow) this.#appendToFlow(node, last && (last.value ?? last.key), Object.fromEntries(added))
    else this.#insertLines(this.#end(node), Object.fromEntries(added), this.#column(node.range[0]))
  }

  /** A list has its items changed and more appended, or else has items removed. */
  #updateList(node: YAMLSeq.Parsed, before: unknown[], wanted: unknown[]): void {
    const { items } = node
    if (wanted.length !== items.length) this.#unshared.push(node)
    if (wanted.length >= items.length) {
      for (const [index, item] of items.entries()) this.#update(item, before[index], wanted[index])
      const added = wanted.slice(items.length)
      const last = items.at(-1) as ParsedNode
      if (added.length === 0) return
      if (node.flow) this.#appendToFlow(node, last, added)
      else this.#insertLines(this.#end(node), added, this.#column(node.range[0]))
      return
    }
    let kept = 0
    for (const [index, item] of items.entries()) {
      if (isDeepStrictEqual(before[index], wanted[kept])) {
        kept++
        continue
      }
      this.#deleted.push(item)
      this.#splices.push({ ...this.#itemRange(node, index, kept > 0), text: '' })
    }
  }

  /** Returns the text of a list item with its dash and lines, or with the comma that separates it from the items that stay. */
  #itemRange({ items, flow, range }: YAMLSeq.Parsed, index: number, followsKept: boolean): { from: number; to: number } {
    const item = items[index] as ParsedNode
    const previous = items[index - 1]
    if (flow && followsKept) return { from: this.#end(previous as ParsedNode), to: this.#end(item) }
    if (flow) return { from: item.range[0], to: (items[index + 1] ?? item).range[0] }
    const start = previous ? this.#nextLine(this.#end(previous)) : range[0] - this.#column(range[0])
    // Comments above the dash stay.
    return { from: start + this.#text.slice(start).search(/^ *-(\s|$)/m), to: this.#nextLine(this.#end(item)) }
  }

  #replace(node: ParsedNode, value: unknown, key: ParsedNode | undefined): void {
    const [from] = node.range
    const to = this.#end(node)
    // The anchor of a scalar is in front of its range, and survives.
    if (!isScalar(node)) this.#deleted.push(node)
    if (!this.#aliasesFollow || !isScalar(node) || typeof value !== 'string') this.#unshared.push(node)
    const lead = this.#text.slice(0, from).trimEnd().length
    if (key && typeof value === 'object' && value !== null) {
      if (from < to) this.#splices.push({ from: lead, to, text: '' })
      const indent = this.#column(key.range[0])
      if (Object.keys(value).length > 0) return this.#insertLines(to, value, Array.isArray(value) && !this.#indentSeq ? indent : indent + 2)
      // An empty list is written on its key's line, before any comment.
      const comment = this.#text.slice(key.range[1], lead).search(/\s+#/)
      const at = comment < 0 ? lead : key.range[1] + comment
      this.#splices.push({ from: at, to: at, text: ` ${JSON.stringify(value)}` })
    } else if (from >= to) this.#splices.push({ from: lead, to: lead, text: ` ${this.#inline(node, value)}` })
    else this.#splices.push({ from, to, text: this.#inline(node, value) })
  }

  #inline(node: ParsedNode, value: unknown): string {
    if (this.#isJson) return this.#json(value, node.range[0])
    const isPlain = typeof value === 'string' && /^[\w./+=:@-]+$/.test(value)
    return isPlain ? stringify(value, blockStyle).trimEnd() : JSON.stringify(value)
  }

  /** Indents the JSON like the line at `offset`, unless the whole file is one line. */
  #json(value: unknown, offset: number): string {
    const unit = this.#isJson ? /\n([ \t]+)"/.exec(this.#text)?.[1] : undefined
    const indent = /^[ \t]*/.exec(this.#text.slice(offset - this.#column(offset)))?.[0]
    return JSON.stringify(value, undefined, unit).replaceAll('\n', `\n${indent}`)
  }

  /** Appends the members of `added`. `last` is the collection's last value. */
  #appendToFlow(node: ParsedNode, last: ParsedNode | undefined, added: object): void {
    const members = this.#json(added, node.range[0]).slice(1, -1).trimEnd()
    const at = last ? this.#end(last) : node.range[0] + 1
    this.#splices.push({ from: at, to: at, text: last ? `,${members}` : members })
  }

  /** Inserts block YAML after the line that contains `offset`. */
  #insertLines(offset: number, value: unknown, indent: number): void {
    const lines = stringify(value, { ...blockStyle, indentSeq: this.#indentSeq }).replace(/^(?=.)/gm, ' '.repeat(indent))
    const at = this.#nextLine(offset)
    const isLineOpen = at > 0 && this.#text[at - 1] !== '\n'
    this.#splices.push({ from: at, to: at, text: isLineOpen ? `\n${lines.trimEnd()}` : lines })
  }

  /** Returns the offset after a node's last character, without the comments and line ends that the parser counts as part of it. */
  #end(node: ParsedNode): number {
    if (isAlias(node) || isScalar(node) || node.flow) return this.#text.slice(0, node.range[1]).trimEnd().length
    if (isSeq(node)) return this.#end(node.items.at(-1) as ParsedNode)
    const last = node.items.at(-1)
    return this.#end((last?.value ?? last?.key) as ParsedNode)
  }

  #isDeleted(node: ParsedNode): boolean {
    return this.#deleted.some((deleted) => contains(deleted, node))
  }

  #nextLine(offset: number): number {
    return this.#text.indexOf('\n', offset) + 1 || this.#text.length
  }

  #column(offset: number): number {
    return offset === 0 ? 0 : offset - (this.#text.lastIndexOf('\n', offset - 1) + 1)
  }
}
