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
  readonly passed: boolean
  /** The reason why the test did not pass. */
  readonly message: string
}

/**
 * Returns the results of the selected tests. A test that skips itself has not passed. A failed suite setup or teardown counts as a test.
 */
export function resultsOf(suites: readonly GinkgoSuite[]): TestResult[] {
  return suites
    .flatMap((suite) => suite.SpecReports ?? [])
    .filter(({ State, LeafNodeType, Failure }) => Failure ?? (LeafNodeType === 'It' && State === 'passed'))
    .map((spec) => ({
      name: [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText || spec.LeafNodeType].join(' '),
      passed: spec.State === 'passed',
      message: spec.Failure?.Message ?? spec.State,
    }))
}

/** A line for each group, then each failure with the beginning of its reason. */
export function summary(results: readonly TestResult[]): string {
  const groups = new Map<string, TestResult[]>()
  for (const result of results) {
    const group = /^\[([\w-]+)\]/.exec(result.name)?.[1] ?? 'suite'
    groups.set(group, [...(groups.get(group) ?? []), result])
  }
  const passedOf = (some: readonly TestResult[]) => some.filter(({ passed }) => passed).length
  const count = (some: readonly TestResult[]) => `${passedOf(some)} passed, ${some.length - passedOf(some)} failed`
  return [
    ...results.filter(({ passed }) => !passed).map(({ name, message }) => `FAILED ${name}\n    ${message.trim().slice(0, 300)}`),
    ...[...groups].sort(([a], [b]) => (a < b ? -1 : 1)).map(([group, some]) => `${group}: ${count(some)}`),
    count(results),
  ].join('\n')
}
