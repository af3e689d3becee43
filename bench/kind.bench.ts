/** Compares one compact node with one node of kind. */
import { compareWithKind } from './kind/comparison.js'

compareWithKind(1, { answer: 3, cpuTime: 3, memory: 2, cpu: 2 }).catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
