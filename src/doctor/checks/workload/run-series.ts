import type { KubeObject } from '../../../api/object.js'
import type { Job } from '../../../api/types/batch-v1.js'

/** A number, a time, a commit, the random suffix of `generateName`, or a word for a repetition. */
const runSuffix = /^(?:[a-z]?\d[\dtz]*|[\da-f]{6,}|[bcdfghj-np-tv-xz24-9]{5}|(?:retry|rerun|manual)\d*)$/
/** After these words, a number that is too short for a date counts the parts of a task instead of its runs. */
const numberedPart =
  /\b(?:shard|part|partition|chunk|slice|segment|batch|item|page|step|stage|phase|worker|rank|replica|node|zone|region|tenant|customer)s?[-.]?\d{1,5}\b/g

/** Returns the part of a task that a run's name states, such as "shard-1" for import-shard-1-retry, or "". */
export function partOf({ metadata: { name = '', generateName } }: KubeObject): string {
  return (generateName ?? name).match(numberedPart)?.join() ?? ''
}

/** Returns the name that the runs of one task share, such as "shop/backup" for shop/backup-20300101. */
export function seriesOf(run: KubeObject): string {
  const { namespace = '', name = '', generateName } = run.metadata
  const words = (generateName ?? name).split(/[-.]/).filter(Boolean)
  const last = words.findLastIndex((word, at) => at === 0 || !runSuffix.test(word))
  return [namespace, words.slice(0, last + 1).join('-'), partOf(run)].filter(Boolean).join('/')
}

/** Returns whether two Jobs seem to do the same work. They do not if each passes its own number to its program. */
export function isSameTask(a: Job, b: Job): boolean {
  return seriesOf(a) === seriesOf(b) && !(passesOwnNumber(a, b) && passesOwnNumber(b, a))
}

function passesOwnNumber(job: Job, other: Job): boolean {
  const numbersIn = (text = ''): readonly number[] => (text.match(/(?<!\d)\d{1,5}(?!\d)/g) ?? []).map(Number)
  const own = numbersIn(job.metadata.name).filter((number) => !numbersIn(other.metadata.name).includes(number))
  const shared = new Set(inputsOf(other))
  return inputsOf(job).some((input) => !shared.has(input) && numbersIn(input).some((number) => own.includes(number)))
}

function inputsOf({ spec }: Job): readonly string[] {
  return (spec?.template.spec?.containers ?? []).flatMap(({ command = [], args = [], env = [] }) => [
    [...command, ...args].join(' '),
    ...env.map(({ name, value }) => `${name}=${value}`),
  ])
}
