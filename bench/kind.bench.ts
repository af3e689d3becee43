/** Compares one compact node with one node of kind. */
import { compareWithKind } from './kind/comparison.js'
import { oneNodeTargets } from './kind/rows.js'

compareWithKind(1, oneNodeTargets).catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
