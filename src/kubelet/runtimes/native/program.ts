import type { RunningComponent } from '../../../base/component.js'
import { messageOf } from '../../../base/errors.js'
import type { LogStream } from './log-file.js'

/** Writes to a container's log and returns false if the text was dropped. */
export type WriteLog = (stream: LogStream, text: string) => boolean

/** The code behind a native image, which is an in-process component or a host binary. */
export interface Program {
  /** The first word of the manifest's command. */
  readonly command: string
  /** Starts the program. Throws if the flags are invalid. */
  start(argv: readonly string[], write: WriteLog): RunningProgram
  /** Returns the output for arguments that only ask for the help or the version, and undefined for any others. */
  readonly info?: (argv: readonly string[]) => string | undefined
}

export interface RunningProgram {
  /** Resolves when the program is serving. If it exits first, this may reject or never settle. */
  readonly ready: Promise<void>
  readonly exited: Promise<{ readonly code: number; readonly message?: string; readonly signal?: number }>
  /** Starts a graceful shutdown, like SIGTERM. */
  stop(): void
  /** Sends a signal. An in-process component has no such method, and shuts down gracefully on any stop signal but SIGKILL. */
  signal?(number: number): void
  /** Terminates the program immediately, like SIGKILL. */
  kill(): void
  usage?(): ProgramUsage
}

export interface ProgramUsage {
  readonly cpuNanoCores: number
  readonly cpuCoreNanoSeconds: number
  readonly memoryBytes: number
}

/** Wraps an in-process component as a program. It exits with 0 if it finishes or stops gracefully, and with 1 on an error. */
export function componentProgram(command: string, start: (argv: readonly string[], write: WriteLog) => RunningComponent): Program {
  return { command, start: (argv, write) => new RunningComponentProgram(start(argv, write), write) }
}

class RunningComponentProgram implements RunningProgram {
  readonly ready: Promise<void>
  readonly exited: RunningProgram['exited']
  readonly #component: RunningComponent
  #exit: (how: { code: number; message?: string }) => void = () => undefined

  constructor(component: RunningComponent, write: WriteLog) {
    this.#component = component
    this.ready = component.ready
    this.exited = new Promise((resolve) => {
      this.#exit = resolve
    })
    const failed = (error: unknown) => {
      write('stderr', `Error: ${messageOf(error)}\n`)
      this.#exit({ code: 1, message: messageOf(error) })
    }
    // Stop the parts that started before the failure.
    const endAfter = (error: unknown) => {
      component.stop({ crash: true }).then(
        () => failed(error),
        () => failed(error),
      )
    }
    component.ready.catch(endAfter)
    component.done.then(() => this.#exit({ code: 0 }), endAfter)
  }

  stop(): void {
    this.#end({}, 0)
  }

  kill(): void {
    this.#end({ crash: true }, 137)
  }

  #end(how: { crash?: boolean }, code: number): void {
    this.#component.stop(how).then(
      () => this.#exit({ code }),
      (error: unknown) => this.#exit({ code: 1, message: messageOf(error) }),
    )
  }
}
