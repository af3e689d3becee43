export type ViolationKind =
  | 'hang'
  | 'crash'
  | 'exit code'
  | 'writes'
  | 'two clusters'
  | 'healthy cluster'
  | 'backup'
  | 'virtual IP'
  | 'convergence'

/** A broken promise of the product. It ends its sequence. Any other error is a failure of the suite itself. */
export class Violation extends Error {
  constructor(kind: ViolationKind, detail: string) {
    super(`${kind}: ${detail}`)
  }
}
