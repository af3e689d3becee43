/** The applications of the benchmark's cluster, and the faults that some of them have. */
import type { ContainerStatus } from '../../src/api/types/core-v1.js'

export interface App {
  readonly index: number
  readonly namespace: string
  readonly name: string
  readonly fault?: Fault
}

export interface Fault {
  readonly app: string
  /** The text that the doctor's finding must contain. */
  readonly clue: string
  /** Replaces the recent lines of the log. */
  readonly logLine?: string
  /** Without it, the pods are Ready. */
  readonly container?: Partial<ContainerStatus>
  readonly serviceSelector?: string
}

const faults: readonly Fault[] = [
  {
    app: 'thumbnails',
    clue: 'registry.example.com/thumbnails',
    container: { state: { waiting: { reason: 'ErrImagePull', message: 'registry.example.com/thumbnails:1.4.2: not found' } } },
  },
  {
    app: 'payments',
    clue: 'pg.db.example.com',
    logLine: 'ERROR POST /pay status=500: dial tcp pg.db.example.com:5432: connect: connection refused',
  },
  {
    app: 'mailer',
    clue: 'SMTP_HOST',
    logLine: 'FATAL the environment variable SMTP_HOST is not set',
    container: {
      restartCount: 9,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 1, reason: 'Error' } },
    },
  },
  { app: 'search', clue: 'serach', serviceSelector: 'serach' },
  {
    app: 'warehouse',
    clue: 'stock.example.com',
    logLine: 'ERROR GET /stock status=502: dial tcp: lookup stock.example.com: no such host',
  },
]

const appsPerNamespace = 20

/** Returns the applications with the faults spread evenly. The last one in any list fails only in its log. */
export function appsOf(count: number): readonly App[] {
  if (count < faults.length) throw new Error(`the benchmark needs at least ${faults.length} workloads: raise PODS`)
  return Array.from({ length: count }, (_, index) => {
    const fault = faults.find((_fault, at) => index === Math.floor(((at + 1) * count) / faults.length) - 1)
    const team = String(Math.floor(index / appsPerNamespace)).padStart(3, '0')
    return { index, namespace: `team-${team}`, name: fault?.app ?? `app-${index}`, fault }
  })
}
