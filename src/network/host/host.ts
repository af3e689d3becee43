/** The host operations that the network agent needs. Tests provide their own implementation. */
export interface NetworkHost {
  /** Runs a program without a shell and returns its standard output. Throws CommandError if it fails. */
  run(program: string, argv: readonly string[], input?: string): Promise<string>
  /** Calls `onLine` for each line of a program's output. Restarts the program when it exits, until the signal aborts. */
  follow(program: string, argv: readonly string[], onLine: (line: string) => void, signal: AbortSignal): void
  /** Reads a sysctl by its path under /proc/sys, such as "net/ipv4/ip_forward". Returns undefined if it does not exist. */
  readSetting(path: string): Promise<string | undefined>
  writeSetting(path: string, value: string): Promise<void>
}

/** A program failed. The message includes its error output. */
export class CommandError extends Error {
  override readonly name = 'CommandError'
  readonly stdout: string

  constructor(program: string, argv: readonly string[], { code, stdout, stderr }: { code: number | null; stdout: string; stderr: string }) {
    super(`${[program, ...argv].join(' ')}: ${stderr.trim().slice(0, 1000) || `exit code ${code}`}`)
    this.stdout = stdout
  }
}
