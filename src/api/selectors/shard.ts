/** Parses shard selectors (KEP-5866), which select the objects whose UID or namespace has a hash in one of some ranges. */
import { type Call, type Expr, type Literal, qualifiedName } from '../cel/ast.js'
import { parse } from '../cel/parser.js'
import { CelDouble, CelUint } from '../cel/values.js'
import { badRequest, type StatusError } from '../status.js'

const fields = ['object.metadata.uid', 'object.metadata.namespace'] as const
type ShardField = (typeof fields)[number]

export interface ShardSelector {
  readonly field: ShardField
  /** The canonical form, for `metadata.shardInfo`. */
  readonly text: string
  /** Takes the `shardHash` of an object's field. */
  includes(hash: bigint): boolean
}

/** The bounds are hexadecimal. The range does not include its end. */
interface ShardRange {
  readonly field: ShardField
  readonly start: string
  readonly end: string
}

const encoder = new TextEncoder()

/** Returns the 64-bit FNV-1a hash of a field's value. */
export function shardHash(value: string): bigint {
  let hash = 0xcbf29ce484222325n
  for (const byte of encoder.encode(value)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return hash
}

/** Parses calls of shardRange() that are joined by `||`. Throws BadRequest for any other expression. */
export function parseShardSelector(source: string): ShardSelector {
  if (source.trim() === '') throw invalid('empty shard selector is not allowed; omit the parameter for unfiltered lists')
  const parsed = parse(source.trim(), { macros: new Map(), optionalSyntax: false, escapedFields: false })
  if ('issues' in parsed) throw invalid(`CEL parse error: ${parsed.issues[0]?.message}`)
  const ranges = rangesOf(parsed.expr)
  const { field } = ranges[0] as ShardRange
  const other = ranges.find((range) => range.field !== field)
  if (other) throw invalid(`all shard ranges must use the same field, got "${field}" and "${other.field}"`)
  const bounds = ranges.map(({ start, end }) => ({ start: BigInt(start), end: BigInt(end) }))
  return {
    field,
    text: ranges.map(({ start, end }) => `shardRange(${field}, '${start}', '${end}')`).join(' || '),
    includes: (hash) => bounds.some(({ start, end }) => start <= hash && hash < end),
  }
}

/** The numbers by which Kubernetes' messages name the kinds of expressions. */
const kindNumbers: Readonly<Record<Expr['kind'], number>> = {
  call: 1,
  comprehension: 2,
  ident: 3,
  list: 4,
  literal: 5,
  map: 6,
  select: 7,
  struct: 8,
}

function rangesOf(expr: Expr): ShardRange[] {
  if (expr.kind !== 'call') throw invalid(`unexpected expression kind ${kindNumbers[expr.kind]}; expected shardRange() call or || operator`)
  if (expr.fn === '_||_') return expr.args.flatMap(rangesOf)
  if (expr.fn === 'shardRange') return [rangeOf(expr)]
  throw invalid(`unsupported function ${JSON.stringify(expr.fn)}; only shardRange() and || are allowed`)
}

function rangeOf({ args }: Call): ShardRange {
  if (args.length !== 3) throw invalid(`shardRange() requires exactly 3 arguments, got ${args.length}`)
  const [path, first, second] = args as [Expr, Expr, Expr]
  const field = fieldOf(path)
  const start = boundOf(first, 'hexStart')
  const end = boundOf(second, 'hexEnd')
  if (BigInt(start) >= BigInt(end)) throw invalid(`shard range start ${start} must be less than end ${end}`)
  return { field, start, end }
}

function fieldOf(expr: Expr): ShardField {
  const path = qualifiedName(expr)
  const field = fields.find((each) => each === path)
  if (field) return field
  if (path !== undefined) throw invalid(`unsupported field path ${JSON.stringify(path)}; supported: ${fields.join(', ')}`)
  let root = expr
  while (root.kind === 'select') root = root.operand
  throw invalid(
    `shardRange() first argument: expected field path (e.g. object.metadata.uid), got expression kind ${kindNumbers[root.kind]}`,
  )
}

/** The end of the last shard is 2^64. Every other bound has 16 digits. */
const hashLimit = '0x10000000000000000'

function boundOf(expr: Expr, name: string): string {
  if (expr.kind !== 'literal')
    throw invalid(`${name} must be a string literal (e.g. '0xff'), got expression kind ${kindNumbers[expr.kind]}`)
  const { value } = expr
  if (typeof value !== 'string') throw invalid(`${name} must be a string literal, got ${goTypeOf(value)}`)
  if (value === hashLimit || /^0x[\da-f]{16}$/.test(value)) return value
  const quoted = JSON.stringify(value)
  const digits = value.slice('0x'.length)
  if (!value.startsWith('0x')) throw invalid(`${name} must have '0x' prefix, got ${quoted}`)
  if (digits === '') throw invalid(`${name}: hex value is required after '0x'`)
  if (digits.length > 17) throw invalid(`${name}: hex value too long (${digits.length} chars, max 17): ${JSON.stringify(digits)}`)
  const [character] = /[^\da-f]/u.exec(digits) ?? []
  if (character) throw invalid(`${name}: invalid hex character ${JSON.stringify(character)} in ${quoted}`)
  if (digits.length === 17) throw invalid(`${name}: 17-digit hex value must be '${hashLimit}' (2^64), got ${quoted}`)
  throw invalid(`${name} must be a 0x-prefixed 16-digit hex value, got ${quoted} (did you mean "0x${digits.padStart(16, '0')}"?)`)
}

function goTypeOf(value: Literal['value']): string {
  if (value === null) return 'structpb.NullValue'
  if (typeof value === 'boolean') return 'bool'
  if (value instanceof Uint8Array) return '[]uint8'
  if (value instanceof CelDouble) return 'float64'
  return value instanceof CelUint ? 'uint64' : 'int64'
}

function invalid(why: string): StatusError {
  return badRequest(`invalid shard selector: ${why}`)
}
