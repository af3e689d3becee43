import type { Clock } from '../../base/clock.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { Progress } from '../../local/config/options.js'

/** Prints each completed step with the elapsed time. On a terminal, the last line also shows the step in progress. */
export function terminalProgress(clock: Clock, out: NodeJS.WriteStream): Progress & { end(): void } {
  const startedAt = clock.monotonic()
  const seconds = () => `${((clock.monotonic() - startedAt) / 1000).toFixed(1).padStart(5)} s`
  let open = false
  const clear = () => {
    if (open) out.write('\r\u001b[2K')
    open = false
  }
  return {
    working(text) {
      if (!out.isTTY) return
      clear()
      // `columns` is 0 if the terminal does not report its width.
      const line = `${seconds()}  ... ${escapeLine(text)}`
      out.write(line.slice(0, Math.max(20, (out.columns || 80) - 1)))
      open = true
    },
    done(text) {
      clear()
      out.write(`${seconds()}  ${escapeLine(text)}\n`)
    },
    end: clear,
  }
}

export const silentProgress: Progress & { end(): void } = { working: () => undefined, done: () => undefined, end: () => undefined }
