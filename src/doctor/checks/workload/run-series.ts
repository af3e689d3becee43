import type { KubeObject } from '../../../api/object.js'

/** A number, a time, a commit, the random suffix of `generateName`, or a word for a repetition. */
const runSuffix = /^(?:[a-z]?\d[\dtz]*|[\da-f]{6,}|[bcdfghj-np-tv-xz24-9]{5}|(?:retry|rerun|manual)\d*)$/

/** Returns the name that the runs of one task share, such as "shop/backup" for shop/backup-20300101. */
export function seriesOf({ metadata: { namespace = '', name = '', generateName } }: KubeObject): string {
  const words = (generateName ?? name).split(/[-.]/).filter(Boolean)
  const last = words.findLastIndex((word, at) => at === 0 || !runSuffix.test(word))
  return `${namespace}/${words.slice(0, last + 1).join('-')}`
}
