/** The documented names of the last release that this build has removed. Empty the list when you record a release. */
export interface Break {
  /** Matches the lines in last-release/ that no longer hold. */
  readonly facts: RegExp
  /** A part of the upgrade step in the changelog's section of unreleased changes. */
  readonly upgradeStep: string
}

export const breaks: readonly Break[] = []
