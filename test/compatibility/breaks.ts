/** The documented names of the last release that this build has removed. Empty the list when you record a release. */
export interface Break {
  /** Matches the lines in last-release/ that no longer hold. */
  readonly facts: RegExp
  /** A part of the upgrade step in the changelog's section of unreleased changes. */
  readonly upgradeStep: string
}

export const breaks: readonly Break[] = [
  {
    facts:
      /^(kube-controller-manager knows --concurrent-service-syncs|(kube-proxy|kubelet) knows --(boot|machine)-id-file|kubelet knows --(application-metrics-count-limit|container-hints|containerd|containerd-namespace|enable-load-reader|event-storage-\S+|global-housekeeping-interval|log-cadvisor-usage|storage-driver-\S+))( VALUE)?$/,
    upgradeStep: 'Remove them from the flags of the kubelet and kube-proxy',
  },
]
