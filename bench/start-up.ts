/** Measures the start of a store and an API server, which is the work that envtest does before a test suite. */
import type { CommandOf } from '../test/support/kubernetes/control-plane.js'
import { rssMiB, total } from './processes.js'
import type { Figures } from './report.js'
import { withServedApi } from './served-api.js'

export const startRows = { ready: ['time until ready', 's'], memory: ['memory after the start', 'MiB'] } as const

export type StartFigures = Figures<keyof typeof startRows>

export function measureStart(commandOf: CommandOf): Promise<StartFigures> {
  return withServedApi(
    async ({ readySeconds, pid, storePid }) => ({ ready: readySeconds, memory: total([pid, storePid], rssMiB) }),
    commandOf,
  )
}
