import type { KubeObject } from '../../api/object.js'
import type { Job } from '../../api/types/batch-v1.js'

/** A number, a time, a commit, the random suffix of `generateName`, or a word for a repetition. */
const runSuffix = /^(?:[a-z]?\d[\dtz]*|[\da-f]{6,}|[bcdfghj-np-tv-xz24-9]{5}|(?:retry|rerun|manual)\d*)$/
/** After these words, a number that is too short for a date counts the parts of a task instead of its runs. */
const numberedPart =
  /\b(?:shard|part|partition|chunk|slice|segment|batch|item|page|step|stage|phase|worker|rank|replica|node|zone|region|tenant|customer)s?[-.]?\d{1,5}\b/g

/** Returns the part of a task that a run's name states, such as "shard-1" for import-shard-1-retry, or "". */
function partOf({ metadata: { name = '', generateName } }: KubeObject): string {
  return (generateName ?? name).match(numberedPart)?.join() ?? ''
}

/** Returns the name that the runs of one task share, such as "shop/backup" for shop/backup-20300101. */
export function seriesOf(run: KubeObject): string {
  const { namespace = '', name = '', generateName } = run.metadata
  const words = (generateName ?? name).split(/[-.]/).filter(Boolean)
  const last = words.findLastIndex((word, at) => at === 0 || !runSuffix.test(word))
  return [namespace, words.slice(0, last + 1).join('-'), partOf(run)].filter(Boolean).join('/')
}

/** Matches the options and variables that change how a program runs or connects, but not the work that it does. */
const tuning =
  /^[\w-]*(?<![a-z])(?:tries|retr(?:y|ies)|timeout|verbose|debug|level|force|host|port|password|token|version|commit|revision)(?![a-z])/i

/** Returns a key for the work of a Job: its part of a task, and the inputs of its programs. A repeat may correct the image. */
export function workOf(job: Job): string {
  const inputs = (job.spec?.template.spec?.containers ?? []).flatMap(({ command = [], args = [], env = [] }) => [
    ...[...command, ...args].filter((word) => !(word.startsWith('-') && tuning.test(word))),
    ...env.filter(({ name }) => !tuning.test(name)).map(({ name, value }) => `${name}=${value}`),
  ])
  return JSON.stringify([partOf(job), ...inputs])
}

/** Returns whether a Job does the work of an earlier one again, or has a name that says so. */
export function isRepeat(job: Job, earlier: Job): boolean {
  const isNamedRepeat = job.metadata.name?.replace(/-(?:retry|rerun|manual).*$/, '') === earlier.metadata.name
  return seriesOf(job) === seriesOf(earlier) && (isNamedRepeat || workOf(job) === workOf(earlier))
}
