import type { RequestInfo } from '../request-info.js'

/** Counts requests that are being served. */
export class Running {
  readOnly = 0
  mutating = 0
  #onIdle: (() => void)[] = []

  begin(mutating: boolean): void {
    if (mutating) this.mutating++
    else this.readOnly++
  }

  end(mutating: boolean): void {
    if (mutating) this.mutating--
    else this.readOnly--
    if (this.#onIdle.length > 0 && this.readOnly + this.mutating === 0) for (const resolveIdle of this.#onIdle.splice(0)) resolveIdle()
  }

  /** Resolves when no request is running. */
  idle(): Promise<void> {
    if (this.readOnly + this.mutating === 0) return Promise.resolve()
    return new Promise((resolve) => this.#onIdle.push(resolve))
  }
}

const readVerbs = new Set(['get', 'list', 'watch', 'head', 'options'])

export function isMutating({ verb }: RequestInfo): boolean {
  return !readVerbs.has(verb)
}
