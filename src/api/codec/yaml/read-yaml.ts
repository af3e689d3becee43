/**
 * Parses YAML into JSON values by Kubernetes' rules. Request bodies are untrusted, so this parser runs in linear time and limits alias
 * expansion. The `yaml` library takes minutes on a line of question marks.
 */
import { hasInvalidBytes, lineAt } from '../../../base/decode-text.js'
import { expandedMax, type MemoryBudget } from '../../../base/input-budget.js'
import type { JsonObject, JsonValue } from '../../object.js'
import { setMember } from '../../patch/json.js'
import { depthMax, isTooDeep } from '../nesting.js'
import { Cursor, sign } from './cursor.js'
import { type Scalar, scalarOf, taggedScalar } from './scalars.js'
import { blockText, doubleQuoted, plainLine, plainText, singleQuoted } from './strings.js'

/** The memory for each member of a large object when its hash table grows. */
const rehashBytes = 72
/** The expansion cost of a merged key, which is copied rather than shared. */
const mergedMemberCost = 64
/** The maximum number of duplicate keys to report, as upstream. */
const duplicatesMax = 100

const controls = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x84\x86-\x9f\ufffe\uffff]/

/** Parses the first document or throws SyntaxError. For each duplicate key, the last value wins and `twice` receives a message. */
export function readYaml(text: string, twice: string[]): JsonValue {
  if (controls.test(text)) throw new SyntaxError('yaml: control characters are not allowed')
  const from = text.charCodeAt(0) === 0xfeff ? 1 : 0
  const lines = text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text
  return new YamlReader(from ? lines.slice(from) : lines, twice).read()
}

export interface YamlDocument {
  readonly value: JsonValue
  /** The line on which the document starts. */
  readonly line: number
  /** The number of characters that its aliases expand to. */
  readonly expanded: number
}

/**
 * Returns every document of a decoded file. It works as `readYaml` does, except that every error names its line and keys keep their
 * spelling. `resolve` gives an unquoted word its value.
 */
export function readYamlDocuments(
  text: string,
  twice: string[],
  resolve: (word: string) => Scalar = scalarOf,
  memory?: MemoryBudget,
): YamlDocument[] {
  const control = text.search(controls)
  if (control >= 0) throw new SyntaxError(`yaml: line ${lineAt(text, control)}: control characters are not allowed`)
  return new YamlReader(text, twice, { resolve, memory, hasInvalidBytes: hasInvalidBytes(text) }).readAll()
}

interface FileRules {
  readonly resolve: (word: string) => Scalar
  readonly memory: MemoryBudget | undefined
  readonly hasInvalidBytes: boolean
}

interface Anchored {
  /** This is undefined while the anchored value is being parsed. */
  readonly value?: JsonValue
  /** The size in characters, with aliases expanded. While the value is being parsed, this holds its expanded start offset. */
  readonly size: number
}

/** Node properties, as in "&name !tag". */
interface Properties {
  readonly anchor?: string
  readonly tag?: string
}

interface Key {
  readonly value: JsonValue
  /** True for the merge key "<<". */
  readonly isMerge: boolean
  /** The name of the key, where that is not the string form of `value`. */
  readonly spelling?: string | undefined
}

/** The position of a value in block context. */
interface Place {
  /** The indentation of the enclosing collection. */
  readonly indent: number
  readonly column: number
  /** Whether a collection may start here, which it may at the start of a line or after an item indicator. */
  readonly begins: boolean
}

const none: Properties = {}
const anchorName = /[^\s,:[\]{}]+/y
const tagName = /!(?:<[^>\s]*>|[^\s,[\]{}]*)/y
const longTag = /^!<tag:yaml\.org,2002:(.*)>$/

class YamlReader {
  readonly #cursor: Cursor
  readonly #twice: string[]
  readonly #file: FileRules | undefined
  readonly #anchors = new Map<string, Anchored>()
  /** The number of characters that aliases have expanded to. */
  #expanded = 0
  #depth = 0

  constructor(text: string, twice: string[], file?: FileRules) {
    this.#cursor = new Cursor(text, file?.memory)
    this.#file = file
    this.#twice = twice
  }

  readAll(): YamlDocument[] {
    const cursor = this.#cursor
    const documents: YamlDocument[] = []
    try {
      for (cursor.skip(); cursor.at < cursor.text.length; cursor.skip()) {
        const before = this.#expanded
        cursor.reserveEntry(documents.length)
        if (cursor.column === 0 && cursor.isMarker('...')) cursor.at += 3
        else documents.push({ line: cursor.line(), value: this.read(), expanded: this.#expanded - before })
        this.#anchors.clear()
      }
    } catch (error) {
      const lacksLine = error instanceof SyntaxError && !error.message.startsWith('yaml: line ')
      throw lacksLine ? cursor.syntaxError(error.message.replace(/^(?:yaml|json): /, '')) : error
    }
    return documents
  }

  read(): JsonValue {
    const cursor = this.#cursor
    cursor.skip()
    const start = cursor.at
    while (cursor.code === sign.percent && cursor.column === 0) {
      cursor.at = cursor.lineEnd()
      cursor.skip()
    }
    const isMarked = cursor.column === 0 && cursor.isMarker('---')
    if (isMarked) cursor.at += 3
    else if (cursor.at > start) throw cursor.syntaxError('did not find expected <document start>')
    const value = this.#block(-1, !isMarked)
    cursor.skip()
    if (!cursor.isEnd()) throw cursor.syntaxError('did not find expected <document start>')
    // An alias adds the depth of its anchor.
    if (this.#expanded > 0 && isTooDeep(value)) throw cursor.syntaxError(`exceeded max depth of ${depthMax}`)
    return value
  }

  /** Parses a block value, or returns null if it is absent. `dashes` allows list items at column `indent`. */
  #block(indent: number, mayBegin: boolean, dashes = false): JsonValue {
    const cursor = this.#cursor
    let line = cursor.lineStart
    cursor.skip()
    if (this.#isAbsent(indent, dashes)) return null
    const place = { indent, column: cursor.column, begins: mayBegin || cursor.lineStart !== line }
    if (cursor.code !== sign.ampersand && cursor.code !== sign.exclamation) return this.#content(place, none)
    const properties = this.#properties()
    line = cursor.lineStart
    cursor.skip()
    if (this.#isAbsent(indent, dashes)) return this.#keep(properties, this.#scalar('', properties))
    if (cursor.lineStart === line) return this.#content(place, properties)
    // Properties on their own line belong to the collection, not to its first key.
    const { tag } = properties
    return this.#keep(properties, this.#content({ indent, column: cursor.column, begins: true }, tag === undefined ? none : { tag }))
  }

  #isAbsent(indent: number, dashes: boolean): boolean {
    const cursor = this.#cursor
    return cursor.isEnd() || (cursor.column <= indent && !(dashes && cursor.column === indent && cursor.isSign(sign.dash)))
  }

  #content({ indent, column, begins }: Place, properties: Properties): JsonValue {
    const cursor = this.#cursor
    if (cursor.isSign(sign.dash) || cursor.isSign(sign.question)) {
      if (!begins || cursor.column !== column) throw cursor.syntaxError('block sequence entries are not allowed in this context')
      return this.#collection(() => (cursor.code === sign.dash ? this.#list(column) : this.#map(column, this.#blockKey(column))))
    }
    if (cursor.code === sign.bar || cursor.code === sign.greater) {
      const { tag } = properties
      const text = blockText(cursor, indent)
      return this.#keep(properties, tag === undefined ? text : taggedScalar(tag, text))
    }
    const line = cursor.lineStart
    const key = this.#word(properties, indent, false)
    cursor.skipBlanks()
    if (!cursor.isSign(sign.colon)) return key.value
    if (!begins || cursor.lineStart !== line) throw cursor.syntaxError('mapping values are not allowed in this context')
    return this.#collection(() => this.#map(column, key))
  }

  #collection<T>(read: () => T): T {
    if (++this.#depth > depthMax) throw this.#cursor.syntaxError(`exceeded max depth of ${depthMax}`)
    const value = read()
    this.#depth--
    return value
  }

  #list(column: number): JsonValue[] {
    const cursor = this.#cursor
    const list: JsonValue[] = []
    while (cursor.isSign(sign.dash)) {
      cursor.at++
      cursor.reserveEntry(list.length)
      list.push(this.#block(column, true))
      cursor.skip()
      if (cursor.isEnd() || cursor.column < column) break
      if (cursor.column > column) throw cursor.syntaxError("did not find expected '-' indicator")
    }
    return withoutSpareRoom(list)
  }

  /** The cursor must be just after the first key. */
  #map(column: number, first: Key): JsonObject {
    const cursor = this.#cursor
    const members = new Members(cursor, this.#twice)
    for (let key = first; ; key = this.#blockKey(column)) {
      const name = members.nameOf(key)
      const hasValue = cursor.isSign(sign.colon)
      if (hasValue) cursor.at++
      this.#enter(members, name, hasValue ? this.#block(column, false, true) : null)
      cursor.skip()
      if (cursor.isEnd() || cursor.column < column) return members.object
      if (cursor.column > column) throw cursor.syntaxError('did not find expected key')
    }
  }

  #blockKey(column: number): Key {
    const cursor = this.#cursor
    if (cursor.isSign(sign.question)) {
      cursor.at++
      const value = this.#block(column, true)
      cursor.skip()
      return { value, isMerge: false }
    }
    if (cursor.isSign(sign.dash) || cursor.isSign(sign.colon)) throw cursor.syntaxError('did not find expected key')
    const line = cursor.lineStart
    const key = this.#word(this.#properties(), column, false)
    cursor.skipBlanks()
    if (!cursor.isSign(sign.colon) || cursor.lineStart !== line) throw cursor.syntaxError("could not find expected ':'")
    return key
  }

  #enter(members: Members, name: string | undefined, value: JsonValue): void {
    if (name !== undefined) members.set(name, value)
    else this.#expand(members.merge(value) * mergedMemberCost)
  }

  #flowList(): JsonValue[] {
    const cursor = this.#cursor
    const list: JsonValue[] = []
    const start = cursor.at
    while (this.#hasNext(start, sign.closeBracket, "did not find expected ',' or ']'")) {
      const isPair = cursor.isSign(sign.question)
      const key = this.#flowItem()
      cursor.reserveEntry(list.length)
      list.push(isPair || cursor.code === sign.colon ? this.#flowMember(new Members(cursor, this.#twice), key).object : key.value)
    }
    return withoutSpareRoom(list)
  }

  #flowMap(): JsonObject {
    const members = new Members(this.#cursor, this.#twice)
    const start = this.#cursor.at
    while (this.#hasNext(start, sign.closeBrace, "did not find expected ',' or '}'")) this.#flowMember(members, this.#flowItem())
    return members.object
  }

  /** Consumes the opening bracket at `start` or a comma. Returns false after consuming the closing bracket. */
  #hasNext(start: number, closing: number, problem: string): boolean {
    const cursor = this.#cursor
    const { code } = cursor
    if (code !== closing) {
      if (code !== sign.comma && cursor.at !== start) throw cursor.syntaxError(problem)
      cursor.at++
      cursor.skip(true)
      if (cursor.isSign(sign.dash) || cursor.text[cursor.at] === ',') throw cursor.syntaxError('did not find expected node content')
      if (cursor.code !== closing) return true
    }
    cursor.at++
    return false
  }

  #flowMember(members: Members, key: Key): Members {
    const cursor = this.#cursor
    const name = members.nameOf(key)
    const hasValue = cursor.code === sign.colon
    if (hasValue) {
      cursor.at++
      cursor.skip(true)
    }
    this.#enter(members, name, hasValue ? this.#flowItem().value : null)
    return members
  }

  /** Parses a key or value in a flow collection and skips to the next indicator. */
  #flowItem(): Key {
    const cursor = this.#cursor
    if (cursor.isSign(sign.question)) {
      cursor.at++
      cursor.skip(true)
    }
    const properties = this.#properties()
    cursor.skip(true)
    const { code } = cursor
    const isEmpty = code === sign.comma || cursor.isSign(sign.colon) || code === sign.closeBracket || code === sign.closeBrace
    const item = isEmpty
      ? { value: this.#keep(properties, this.#scalar('', properties)), isMerge: false }
      : this.#word(properties, -1, true)
    cursor.skip(true)
    return item
  }

  /** Parses an alias, a flow collection or a scalar, any of which can turn out to be a key. */
  #word(properties: Properties, indent: number, isFlow: boolean): Key {
    const cursor = this.#cursor
    const { code, text } = cursor
    if (code === sign.asterisk) return { value: this.#alias(), isMerge: false }
    if (code === sign.openBracket)
      return this.#asKey(
        properties,
        this.#collection(() => this.#flowList()),
      )
    if (code === sign.openBrace)
      return this.#asKey(
        properties,
        this.#collection(() => this.#flowMap()),
      )
    const { tag } = properties
    if (code === sign.quote || code === sign.apostrophe) {
      const quoted = code === sign.quote ? doubleQuoted(cursor) : singleQuoted(cursor)
      return this.#asKey(properties, tag === undefined ? quoted : taggedScalar(tag, quoted))
    }
    if (cursor.at >= text.length) throw cursor.syntaxError('found unexpected end of stream')
    if (noPlainStart.includes(text.charAt(cursor.at))) throw cursor.syntaxError('found character that cannot start any token')
    // Text copied from a web page may be indented with no-break spaces, which would make every key a top-level one.
    if (this.#file && code === 0xa0) throw cursor.syntaxError('found character that cannot start any token')
    const first = plainLine(cursor, isFlow)
    if (first === '') throw cursor.syntaxError('did not find expected node content')
    const plain = plainText(cursor, first, indent, isFlow)
    // A key has one line. Otherwise a "// comment" in JSON would become part of the next key.
    if (isFlow && plain !== first && cursor.code === sign.colon) throw cursor.syntaxError('mapping values are not allowed in this context')
    const value = this.#keep(properties, this.#scalar(plain, properties))
    return { value, isMerge: plain === '<<', spelling: this.#file && plain }
  }

  #asKey(properties: Properties, value: JsonValue): Key {
    return { value: this.#keep(properties, value), isMerge: false }
  }

  #scalar(text: string, { tag }: Properties): JsonValue {
    return (tag === undefined ? (this.#file?.resolve ?? scalarOf)(text) : taggedScalar(tag, text)) as JsonValue
  }

  #properties(): Properties {
    const cursor = this.#cursor
    let properties = none
    for (;;) {
      if (cursor.code === sign.ampersand) {
        cursor.at++
        const anchor = this.#match(anchorName)
        cursor.reserveEntry(this.#anchors.size, rehashBytes)
        this.#anchors.set(anchor, { size: cursor.at + this.#expanded })
        properties = { ...properties, anchor }
      } else if (cursor.code === sign.exclamation) properties = { ...properties, tag: this.#match(tagName).replace(longTag, '!!$1') }
      else return properties
      cursor.skipBlanks()
    }
  }

  #match(pattern: RegExp): string {
    const cursor = this.#cursor
    pattern.lastIndex = cursor.at
    const [found] = pattern.exec(cursor.text) ?? []
    if (found === undefined) throw cursor.syntaxError('did not find expected alphabetic or numeric character')
    cursor.at += found.length
    return found
  }

  #keep(properties: Properties, value: JsonValue): JsonValue {
    if (this.#file?.hasInvalidBytes && typeof value === 'string' && hasInvalidBytes(value)) throw this.#cursor.syntaxError('invalid UTF-8')
    const { anchor } = properties
    if (anchor === undefined) return value
    const before = this.#anchors.get(anchor)?.size ?? 0
    this.#anchors.set(anchor, { value, size: this.#cursor.at + this.#expanded - before })
    return value
  }

  #alias(): JsonValue {
    const cursor = this.#cursor
    cursor.at++
    const name = this.#match(anchorName)
    const anchored = this.#anchors.get(name)
    if (!anchored) throw cursor.syntaxError(`unknown anchor '${name}' referenced`)
    if (anchored.value === undefined) throw cursor.syntaxError(`anchor '${name}' value contains itself`)
    this.#expand(anchored.size)
    return anchored.value
  }

  #expand(size: number): void {
    this.#expanded += size
    if (this.#expanded > expandedMax) throw this.#cursor.syntaxError('document contains excessive aliasing')
  }
}

/** V8 gives a list room for 17 items at its first push, and most lists have one or two. */
function withoutSpareRoom(list: JsonValue[]): JsonValue[] {
  return list.slice()
}

const noPlainStart = '&!|>%@`#,]}'

/** An object that is being read. */
class Members {
  readonly object: JsonObject = {}
  readonly #cursor: Cursor
  readonly #twice: string[]
  /** Keys that came from a merge. An explicit key overrides one without counting as a duplicate. */
  #mergedKeys: Set<string> | undefined
  #count = 0

  constructor(cursor: Cursor, twice: string[]) {
    this.#cursor = cursor
    this.#twice = twice
  }

  /** Returns the key as a string, or undefined for a merge key. Throws SyntaxError if JSON cannot represent it. */
  nameOf({ value, isMerge, spelling }: Key): string | undefined {
    if (isMerge) return undefined
    if (spelling === undefined && typeof value === 'object') throw this.#cursor.syntaxError('unsupported map key')
    const name = spelling ?? String(value)
    if (Object.hasOwn(this.object, name) && !this.#mergedKeys?.delete(name) && this.#twice.length < duplicatesMax)
      this.#twice.push(`line ${this.#cursor.line()}: key ${JSON.stringify(name)} already set in map`)
    return name
  }

  set(name: string, value: JsonValue): void {
    this.#cursor.reserveEntry(this.#count++, rehashBytes)
    setMember(this.object, name, value)
  }

  /** Merges maps without overwriting existing keys. Returns the number of keys visited. */
  merge(value: JsonValue): number {
    let count = 0
    for (const source of Array.isArray(value) ? value : [value]) {
      if (typeof source !== 'object' || source === null || Array.isArray(source))
        throw this.#cursor.syntaxError('map merge requires map or sequence of maps as the value')
      this.#mergedKeys ??= new Set()
      for (const name of Object.keys(source)) {
        count++
        if (Object.hasOwn(this.object, name)) continue
        this.set(name, source[name] as JsonValue)
        this.#mergedKeys.add(name)
      }
    }
    return count
  }
}
