/**
 * The tests of kind's set that do not have to pass, with the reasons. Every other test must pass. The ledger does not apply to conformance
 * tests, which must all pass in their own suite.
 */

export interface Ledger {
  /** The messages with which tests skip themselves on kind too. */
  readonly skippedOnKind: readonly RegExp[]
  /** Tests that need something that the hosts lack, or a volume type that Quorate lacks. They are not run. */
  readonly cannotRun: readonly { readonly tests: RegExp; readonly reason: string }[]
}

export const ledger: Ledger = {
  skippedOnKind: [
    // kind has no cloud provider, no zones, two Debian workers, and no API versions that are off by default.
    /^Only supported for (providers|node OS distro) /,
    /^Requires (more than one zone|>= 3 zones)/,
    /^Need at least 3 schedulable nodes/,
    /^expected SelfSubjectReview API group\/version/,
    // The suite's own description of the driver or the volume type excludes the test.
    /^Driver \S+ (does not support ROX access mode|does not define supported mount option|on volume type \S+ doesn't support)/,
    /^Multiple generic ephemeral volumes with immediate binding/,
    /^raw block volumes cannot be read-only/,
    /^We don't set fsGroup on block device/,
    /^Skipping CSIInlineVolume test for expansion/,
    /^skipping multiple PV mount test for block mode/,
    // Kubernetes has disabled the test everywhere.
    /^skipping test until flakiness is resolved/,
  ],
  cannotRun: [
    { tests: /\[Driver: nfs3?\]|PersistentVolumes NFS/, reason: 'The kernel has no NFS client.' },
    { tests: /PrivilegedPod should enable privileged commands/, reason: 'The kernel has no dummy network device.' },
    { tests: /Security Context SupplementalGroupsPolicy/, reason: 'containerd 1.6 has no supplementalGroupsPolicy.' },
    { tests: /Flexvolumes should be mountable/, reason: 'Quorate has no FlexVolume, which Kubernetes has deprecated.' },
  ],
}
