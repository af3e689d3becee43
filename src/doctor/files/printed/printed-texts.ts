/** Takes the output of `kubectl describe` and `kubectl get` out of texts, and passes their other lines on. */
import type { UnknownObject } from '../../../api/object.js'
import { append } from '../../../api/lists.js'
import type { PrintedReader, TextFile } from '../../../copy/read/texts.js'
import { build } from './api-objects.js'
import { inventoryOf } from './inventory.js'
import { describedKind, isReadKind } from './objects/kinds.js'
import type { Line } from './text/line.js'
import { type LogPart, type Part, type SplitText, splitText } from './text/parts.js'

export interface PrintedLog {
  readonly file: TextFile
  readonly part: LogPart

  readonly text: string
}

export class PrintedTexts implements PrintedReader {
  readonly #files: (SplitText & { readonly file: TextFile })[] = []
  readonly #namespace: string | undefined

  /** `namespace` is the one that the user has selected. */
  constructor(namespace: string | undefined) {
    this.#namespace = namespace
  }

  take(file: TextFile): boolean {
    const split = splitText(file.text)
    const parts = split.parts.filter(isUsable)
    // The output of a single `kubectl logs` in a directory can belong to a pod in another file.
    const isTaken = parts.some((part) => (part.is === 'log' ? !file.isNamed : part.end > part.start))
    if (isTaken) this.#files.push({ file, lines: split.lines, parts })
    return isTaken
  }

  pods(): readonly UnknownObject[] {
    const entries = inventoryOf(this.parts, this.#namespace).filter(({ kind }) => kind === 'Pod')
    return entries.flatMap((entry) => build(entry, 0).object ?? [])
  }

  get parts(): readonly Part[] {
    return this.#files.flatMap(({ parts }) => parts)
  }

  /** The names of the files that have descriptions, tables or events. */
  get sources(): ReadonlySet<string> {
    return new Set(this.#files.filter(({ parts }) => parts.some(({ is }) => is !== 'log')).map(({ file }) => file.source))
  }

  get logs(): readonly PrintedLog[] {
    return this.#files.flatMap(({ file, lines, parts }) =>
      parts.flatMap((part) => (part.is === 'log' ? { file, part, text: `${rawLines(lines, part.start, part.end).join('\n')}\n` } : [])),
    )
  }

  /** Returns the files without their objects, and without the logs that the checks read. */
  rests(usedLogs: ReadonlySet<Part>): readonly TextFile[] {
    return this.#files.map(({ file, lines, parts }) => {
      const rest: string[] = []
      let from = 0

      for (const part of parts.filter((each) => each.is !== 'log' || usedLogs.has(each))) {
        append(rest, rawLines(lines, from, part.start + unreadLinesOf(part)))
        from = part.end
      }
      append(rest, rawLines(lines, from, lines.length))
      return { ...file, text: rest.join('\n') }
    })
  }
}

const rawLines = (lines: readonly Line[], start: number, end: number): string[] => lines.slice(start, end).map(({ raw }) => raw)

function isUsable(part: Part): boolean {
  if (part.is === 'table') return isReadKind(part.rows[0]?.kind ?? part.command?.kind)
  return part.is === 'log' || part.events !== undefined || isReadKind(describedKind(part))
}

/** The doctor takes only the events of a kind that it does not know. The fields remain text, because they can have an error. */
function unreadLinesOf(part: Part): number {
  return part.is === 'description' && (!isReadKind(describedKind(part)) || endsBeforeExitCode(part.lines)) ? part.lines.length : 0
}

/** A terminated container has no status without its exit code, so its message would be lost. */
function endsBeforeExitCode(lines: readonly string[]): boolean {
  const ending = lines.slice(lines.findLastIndex((line) => /State: +Terminated$/.test(line))).join('\n')
  return /State: +Terminated\n/.test(ending) && /^Message:/m.test(ending) && !/^Exit Code:/m.test(ending)
}
