/** Stores the running and completed drills in the cluster's directory, so that they are available while the API is down. */
import { existsSync, mkdtempSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { QuorateError } from '../base/errors.js'
import { renameSync } from '../base/node/busy-files.js'
import { createExclusively, makeDirectory, readIfPresent, remove, writeFileAtomically } from '../base/node/files.js'
import type { Notes } from './drill.js'
import type { NodeNames } from './node-names.js'

export interface Running {
  readonly id: string
  readonly startedAtMs: number
  /** The number of hints that have been shown. */
  readonly hints: number
  readonly notes: Readonly<Record<string, string>>
  /** It is set until the fault is in place. */
  readonly isSettingUp?: true | undefined
  /** It is absent if an earlier release started the drill. */
  readonly nodeNames?: NodeNames
  /** The instructions for reaching the nodes, if the drill needs them. */
  readonly nodeAccess?: string | undefined
}

export interface Done {
  readonly tookMs: number
  readonly hints: number
}

export interface ExamResult {
  /** The share of the task that was done, from 0 to 1. */
  readonly credit: number
  readonly tookMs: number
  readonly faults: readonly string[]
}

export interface Exam {
  readonly limitMs: number
  /** The IDs of the drills, in order. */
  readonly tasks: readonly string[]
  /** The best result of each task that was submitted, with the time of all visits, in the order of `tasks`. */
  readonly results: readonly (ExamResult | null)[]
  /** The index of the current task. */
  readonly current: number
  /** The IDs of the tasks whose latest setup was completed. */
  readonly prepared: readonly string[]
  /** The start of the visit to the open task. */
  readonly openedAtMs: number
  /** "open" means that the current task is set up and its time is running. */
  readonly phase: 'between' | 'open' | 'over'
}

export class DrillRecord {
  /** Contains the files of the running drill. */
  readonly filesDirectory: string
  readonly #exam: string
  readonly #tasks: string
  readonly #running: string
  readonly #done: string
  readonly #keptWork: string

  constructor(clusterDirectory: string, keptWork: string = join(clusterDirectory, 'drill-work')) {
    this.#keptWork = keptWork
    this.filesDirectory = join(clusterDirectory, 'drill-files')
    this.#exam = join(clusterDirectory, 'drill-exam.json')
    this.#tasks = join(clusterDirectory, 'drill-exam')
    this.#running = join(clusterDirectory, 'drill.json')
    this.#done = join(clusterDirectory, 'drills-done.json')
  }

  running(): Running | undefined {
    return read<Running>(this.#running)
  }

  /** Returns the completed drills by ID. */
  done(): Readonly<Record<string, Done>> {
    return read(this.#done) ?? {}
  }

  /** Records the start of a drill atomically. Returns false if a drill is already running. */
  begin(running: Running): boolean {
    makeDirectory(dirname(this.#running))
    return createExclusively(this.#running, textOf(running))
  }

  change(change: Partial<Running>): void {
    const running = this.running()
    if (running) writeFileAtomically(this.#running, textOf({ ...running, ...change }))
  }

  finish(id: string, done: Done): void {
    writeFileAtomically(this.#done, textOf({ ...this.done(), [id]: done }))
  }

  writeFiles(files: Readonly<Record<string, string>>): void {
    for (const [path, text] of Object.entries(files)) writeFileAtomically(join(this.filesDirectory, path), text)
  }

  /** `supplied` names the drill's own files. If the user has added others, the directory is moved, so that the next drill starts clean. */
  end(supplied: readonly string[] = []): void {
    if (this.#hasFilesBesides(supplied)) {
      makeDirectory(this.#keptWork)
      const kept = mkdtempSync(join(this.#keptWork, `${this.running()?.id ?? 'drill'}-`))
      renameSync(this.filesDirectory, join(kept, 'files'))
    }
    remove(this.filesDirectory)
    remove(this.#running)
  }

  #hasFilesBesides(supplied: readonly string[]): boolean {
    if (!existsSync(this.filesDirectory)) return false
    const own = supplied.map((path) => join(this.filesDirectory, path))
    const entries = readdirSync(this.filesDirectory, { recursive: true, withFileTypes: true })
    return entries.some((entry) => !entry.isDirectory() && !own.includes(join(entry.parentPath, entry.name)))
  }

  exam(): Exam | undefined {
    const stored = read<Omit<Exam, 'current' | 'prepared' | 'openedAtMs'>>(this.#exam)
    if (!stored) return undefined
    // Earlier releases did not store these fields, because they only moved forward and ran the open task as a single drill.
    const open = stored.phase === 'open' ? this.running() : undefined
    return { current: stored.results.length, prepared: open ? [open.id] : [], openedAtMs: open?.startedAtMs ?? 0, ...stored }
  }

  /** Returns the record of an exam's task. A task that an earlier release set up stays in this record. */
  ofTask(id: string): DrillRecord {
    return this.running()?.id === id ? this : new DrillRecord(join(this.#tasks, id), this.#keptWork)
  }

  /** Returns the record of the exam's current task, or this record outside an exam. */
  ofCurrentTask(): DrillRecord {
    const exam = this.exam()
    const id = exam?.tasks[exam.current]
    return id === undefined ? this : this.ofTask(id)
  }

  saveExam(exam: Exam): void {
    writeFileAtomically(this.#exam, textOf(exam))
  }

  endExam(): void {
    remove(this.#tasks)
    remove(this.#exam)
  }

  notes(): Notes {
    return {
      get: (key) => this.running()?.notes[key],
      set: (key, value) => this.change({ notes: { ...this.running()?.notes, [key]: value } }),
    }
  }
}

const textOf = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`

function read<T>(file: string): T | undefined {
  const text = readIfPresent(file)
  if (text === undefined) return undefined
  try {
    return JSON.parse(text) as T
  } catch (error) {
    throw new QuorateError('StateDamaged', `cannot parse ${file}: ${(error as Error).message}`, { remedy: 'Delete the file.' })
  }
}
