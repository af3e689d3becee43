/** Prints the result of a run. */
import type { Resource } from './resources.js'
import type { Run } from './run.js'

function printCounts(title: string, counts: readonly (readonly [string, number])[]): void {
  if (counts.length > 0) console.log(`\n${title}`)
  for (const [text, count] of counts.toSorted((a, b) => b[1] - a[1])) console.log(`${String(count).padStart(7)}  ${text}`)
}

/** Returns whether the run passed: it used every verb, created every kind, and found no unlisted difference. */
export function summarize({ coverage, listed, unlisted, unrepeated }: Run, resources: readonly Resource[], seed: number): boolean {
  const gaps = resources.flatMap((resource) => coverage.unused(resource).map((verb) => `No request used ${verb}.`))
  console.log('\nWrites, and the share that kube-apiserver accepted')
  for (const resource of resources) {
    const { sent, accepted } = coverage.writes(resource)
    const name = [resource.plural, resource.group].filter(Boolean).join('.')
    if (sent > 0) console.log(`${String(sent).padStart(7)}  ${String(Math.round((100 * accepted) / sent)).padStart(3)}%  ${name}`)
    if (sent > 0 && accepted === 0) gaps.push(`No write of ${name} was accepted.`)
  }
  const reasons = new Map<string, number>()
  for (const [{ reason }, count] of listed) reasons.set(reason, (reasons.get(reason) ?? 0) + count)
  printCounts('Differences that the ledger lists', [...reasons])
  printCounts('Differences that did not repeat', [...unrepeated])
  printCounts('Differences that the ledger does not list', [...unlisted])
  console.log(['', ...gaps, `SEED=${seed}: ${coverage.requests} requests, ${unlisted.size} unlisted differences`].join('\n'))
  return gaps.length === 0 && unlisted.size === 0
}
