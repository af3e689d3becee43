/** The file format of `quorate doctor --bundle`. A bundle holds what one run read, so that a later run can read the same. */
import { statSync } from 'node:fs'
import { reserveForJson } from '../../api/codec/heap-size.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { writeFileAtomically } from '../../base/node/files.js'
import { inputBudget } from '../../base/node/heap.js'
import { decodeWithin, readTextFile } from '../../base/node/text-file.js'
import { isRecord } from '../../base/record.js'
import type { Diagnosis } from '../verdict/diagnose.js'

export const bundleKind = 'DoctorBundle'
export const bundleVersion = 1
const bytesMax = 256 * 2 ** 20

export interface Bundle {
  readonly kind: typeof bundleKind
  readonly version: number
  /** The time of the run, against which checks measure ages. */
  readonly nowMs: number
  /** The name of the kubeconfig context, or of the hosts. */
  readonly name: string
  /** Absent if there was no kubeconfig, so that only hosts were inspected. */
  readonly server?: string | undefined
  readonly namespace?: string | undefined
  /** True if a flag selected the cluster, so that kubectl commands need one too. */
  readonly isSelected: boolean
  /** True if the run had --complete. */
  readonly isComplete?: boolean | undefined
  /** The data of `DoctorTarget.machines`. Each function is replaced with `recordedFunction`, and each view with a `ViewFacts`. */
  readonly machines: Readonly<Record<string, unknown>>
  /** The outcome of every read, by `callKey`. */
  readonly calls: Readonly<Record<string, Outcome>>
  /** The ways in which the redacted data gives another diagnosis than the cluster did. Absent in the bundles of earlier releases. */
  readonly gaps?: readonly Gap[] | undefined
  /** The verdict on the cluster. Absent in the bundles of earlier releases. */
  readonly verdict?: Diagnosis['verdict'] | undefined
}

/** A check that needs a value that the bundle lacks. */
export interface Gap {
  readonly check: string
  /** The redacted text of a cause that the check found only on the cluster. */
  readonly lost?: string
  /** The `findingKey` (verify.ts) of a finding that only the redacted data gives, or "*" for all findings of the check. */
  readonly withheld?: string
}

export interface Outcome {
  readonly value?: unknown
  readonly error?: { readonly code: string; readonly message: string; readonly isFailedRead?: boolean }
}

/** The parts of a `HostView` that are not reads. */
export interface ViewFacts {
  readonly canRun: boolean
  /** The result of `shown('/')`. */
  readonly root: string
  /** The result of `command(sampleScript)`. */
  readonly sample: string
}

export const sampleScript = 'a script'
export const recordedFunction = '<recorded>'
export const callKey = (...parts: readonly unknown[]): string => JSON.stringify(parts)

/** Writes a file that only its owner can read. */
export function writeBundle(path: string, bundle: Bundle): void {
  // Writing replaces the file by renaming, which must not happen to a device or a pipe.
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === false)
    throw new QuorateError('BundleInvalid', `cannot write the bundle: ${path} is not a regular file`)
  const text = `${JSON.stringify(bundle)}\n`
  if (Buffer.byteLength(text) > bytesMax)
    throw new QuorateError('FileTooLarge', `the bundle would be larger than ${bytesMax / 2 ** 20} MiB`)
  writeFileAtomically(path, text, { mode: 0o600 })
}

/** Throws QuorateError FileUnreadable, FileTooLarge or BundleInvalid. */
export function readBundle(path: string): Bundle {
  const data = parse(path)
  if (!isRecord(data) || data['kind'] !== bundleKind) throw invalid(path, 'is not a bundle of the doctor')
  if (typeof data['version'] === 'number' && data['version'] > bundleVersion)
    throw new QuorateError('BundleInvalid', `${path} has format version ${data['version']}, but this release reads only ${bundleVersion}`, {
      remedy: 'Upgrade Quorate.',
    })
  const [field] = Object.entries(fields).find(([name, isValid]) => !isValid(data[name])) ?? []
  if (field) throw invalid(path, `is damaged: its field "${field}" is invalid`)
  return data as unknown as Bundle
}

function parse(path: string): unknown {
  try {
    const { memory } = inputBudget(path)
    const text = readTextFile(path, bytesMax, decodeWithin(memory))
    reserveForJson(memory, text)
    return JSON.parse(text)
  } catch (error) {
    if (error instanceof SyntaxError || (error instanceof QuorateError && error.code === 'BadEncoding'))
      throw invalid(path, 'is damaged or is not a bundle of the doctor: it is not valid JSON')
    if (error instanceof QuorateError) throw error
    throw new QuorateError('FileUnreadable', `${path} cannot be read: ${messageOf(error)}`, { cause: error })
  }
}

/** Returns the error for a file that the doctor cannot use as a bundle. */
export function invalid(path: string, problem: string): QuorateError {
  return new QuorateError('BundleInvalid', `${path} ${problem}`, { remedy: 'Collect a new bundle with `quorate doctor --bundle FILE`.' })
}

const isString = (value: unknown): value is string => typeof value === 'string'
const isListOf = (value: unknown, key: string) => Array.isArray(value) && value.every((each) => isRecord(each) && isString(each[key]))

const fields: Record<Exclude<keyof Bundle, 'kind'>, (value: unknown) => boolean> = {
  version: (value) => value === bundleVersion,
  nowMs: (value) => typeof value === 'number' && !Number.isNaN(new Date(value).getTime()),
  name: isString,
  server: (value) => value === undefined || (isString(value) && URL.canParse(value)),
  namespace: (value) => value === undefined || isString(value),
  isSelected: (value) => typeof value === 'boolean',
  isComplete: (value) => value === undefined || typeof value === 'boolean',
  machines: (value) => isRecord(value) && isListOf(value['hosts'], 'node') && isListOf(value['shared'], 'name'),
  calls: (value) => isRecord(value) && Object.values(value).every(isRecord),
  verdict: (value) => value === undefined || isString(value),
  gaps: (value) =>
    value === undefined || (Array.isArray(value) && value.every((gap) => isRecord(gap) && /^[a-z-]+$/.test(`${gap['check']}`))),
}
