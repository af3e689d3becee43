/** Summarizes Ginkgo's JSON report. */

export interface GinkgoSuite {
  readonly SpecReports: readonly GinkgoSpec[] | null
}

interface GinkgoSpec {
  readonly ContainerHierarchyTexts: readonly string[] | null
  readonly LeafNodeText: string
  readonly LeafNodeType: string
  readonly State: string
  readonly Failure?: { readonly Message: string }
}

export interface TestResult {
  readonly name: string
  readonly outcome: 'passed' | 'failed' | 'skipped'
  /** The reason why the test did not pass. */
  readonly message: string
}

/** Returns the results of the selected tests, including those that skipped themselves. A failed suite setup or teardown counts as a test. */
export function resultsOf(suites: readonly GinkgoSuite[]): TestResult[] {
  return suites
    .flatMap((suite) => suite.SpecReports ?? [])
    .filter(({ State, LeafNodeType, Failure }) => Failure ?? (LeafNodeType === 'It' && State === 'passed'))
    .map((spec) => ({
      name: [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText || spec.LeafNodeType].join(' '),
      outcome: spec.State === 'passed' || spec.State === 'skipped' ? spec.State : 'failed',
      message: spec.Failure?.Message ?? '',
    }))
}

export function hasPassed({ outcome }: TestResult): boolean {
  return outcome === 'passed'
}

/** Returns the group that owns a test, such as `sig-node`. */
export function groupOf(name: string): string {
  return /^\[([\w-]+)\]/.exec(name)?.[1] ?? 'suite'
}

export function describeFailure({ name, outcome, message }: TestResult): string {
  return `${outcome.toUpperCase()} ${name}\n    ${message.trim().slice(0, 300)}`
}

/** Lists each test that has not passed with the beginning of its reason, and then counts each group. */
export function summary(results: readonly TestResult[]): string {
  const groups = new Map<string, TestResult[]>()
  for (const result of results) {
    const group = groupOf(result.name)
    groups.set(group, [...(groups.get(group) ?? []), result])
  }
  const passedOf = (some: readonly TestResult[]) => some.filter(hasPassed).length
  const count = (some: readonly TestResult[]) => `${passedOf(some)} passed, ${some.length - passedOf(some)} failed`
  return [
    ...results.filter((result) => !hasPassed(result)).map(describeFailure),
    ...[...groups].sort(([a], [b]) => (a < b ? -1 : 1)).map(([group, some]) => `${group}: ${count(some)}`),
    count(results),
  ].join('\n')
}
