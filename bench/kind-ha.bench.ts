/** Compares three compact control plane nodes with three of kind, whose load balancer's image must also be in KIND_ARCHIVE. */
import { compareWithKind } from './kind/comparison.js'

compareWithKind(3).catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
