/** The tests of kind's set that do not have to pass, with the reasons. Every other test must pass. */

export interface Ledger {
  /** The messages with which tests skip themselves on kind too. */
  readonly skippedOnKind: readonly RegExp[]
  /** Tests that need an image or a kernel feature that the hosts lack, or that examine upstream's Go internals. They are not run. */
  readonly cannotRun: readonly { readonly tests: RegExp; readonly reason: string }[]
}

export const ledger: Ledger = {
  skippedOnKind: [/^Driver .* doesn't support .* -- skipping/, /^Only supported for providers /],
  cannotRun: [
    { tests: /\[Driver: nfs3?\]|PersistentVolumes NFS/, reason: 'The kernel has no NFS client.' },
    { tests: /PrivilegedPod should enable privileged commands/, reason: 'The kernel has no dummy network device.' },
  ],
}
