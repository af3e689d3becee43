/** The measurements of the comparison with kind, and their targets. */
import type { Figures } from '../report.js'

export const kindRows = {
  created: ['cluster created', 's'],
  answer: ['first pod answers', 's'],
  cpuTime: ['CPU time until then', 's'],
  memory: ['idle memory', 'MiB'],
  cpu: ['idle CPU', '% of a core'],
} as const

export type KindRow = keyof typeof kindRows

/** The factor by which Quorate's median must be below kind's. */
export type Targets = Partial<Figures<KindRow>>

export const oneNodeTargets: Targets = { answer: 4, cpuTime: 4, memory: 3, cpu: 2 }
