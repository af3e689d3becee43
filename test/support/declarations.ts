import { existsSync } from 'node:fs'
import { join } from 'node:path'

const entry = join(import.meta.dirname, '../../dist/types/sdk/index.d.ts')

/** Returns whether dist/ has the SDK's type declarations. `make test-system` builds them once for all tests, but `make build` does not. */
export function hasDeclarations(): boolean {
  return existsSync(entry)
}
