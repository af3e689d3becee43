/** Measures the heap of this thread for the budgets of input files. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { resourceLimits } from 'node:worker_threads'
import { AliasBudget, expandedMax, type InputBudget, MemoryBudget } from '../input-budget.js'

const mebibyte = 2 ** 20
/** Each character that an alias expands to can take this much memory. */
const bytesPerExpandedCharacter = 32
/** With this allowance, any number of ordinary files can use aliases. */
const expandedPerCharacter = 10

/** Returns a new budget for all files of an input. `source` names them in errors. */
export function inputBudget(source: string): InputBudget {
  const limitBytes = heapLimitBytes()
  return {
    memory: new MemoryBudget(source, { limitBytes, usedBytes: () => getHeapStatistics().used_heap_size, collectGarbage }),
    aliases: new AliasBudget(Math.max(expandedMax, limitBytes / bytesPerExpandedCharacter), expandedPerCharacter),
  }
}

/** Returns the limit of the old generation, which holds all lasting data. V8 reports only its sum with the young generation. */
export function heapLimitBytes(): number {
  const total = getHeapStatistics().heap_size_limit
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ')
  const flag = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)
  const given = Number(flag?.[1] ?? resourceLimits.maxOldGenerationSizeMb) * mebibyte
  if (given > 0 && given < total) return given
  // By default, the young generation grows with the old one, up to a size that depends on the release.
  const youngMax = (Number.parseInt(process.versions.node, 10) <= 22 ? 48 : 192) * mebibyte
  return total - Math.min(youngMax, total / 6)
}

function collectGarbage(): void {
  // V8 keeps the text of the last match, which can be a whole file.
  'a'.match(/a/)
  const collect = globalThis.gc ?? exposedCollector()
  collect()
}

function exposedCollector(): () => void {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  setFlagsFromString('--no-expose-gc')
  return collect
}
