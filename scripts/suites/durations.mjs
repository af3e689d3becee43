// How long suites, stages and test files take: by the published records, or else by the estimates in their tables.
import { publishedResults, publishedTimes } from './records.mjs'
import { testFilesOf } from './table.mjs'

/** @typedef {{ minutes: number, isMeasured: boolean }} Duration */

/**
 * @param {{ name: string, minutes: number }} suiteOrStage
 * @returns {Duration}
 */
export function minutesOf({ name, minutes }) {
  const result = publishedResults()[name]
  return result?.passed ? { minutes: Math.ceil(result.seconds / 60), isMeasured: true } : { minutes, isMeasured: false }
}

/**
 * A file without a record counts as an equal share of its suite. Files that run concurrently can take less than this sum.
 * @param {import('./table.mjs').Suite} suite
 * @param {readonly string[]} files
 * @returns {Duration}
 */
export function minutesOfFiles(suite, files) {
  const times = publishedTimes()
  const whole = minutesOf(suite).minutes
  const share = whole / testFilesOf(suite).length
  const sum = files.reduce((minutes, file) => minutes + (times[file] ? times[file].wall / 60 : share), 0)
  return { minutes: Math.ceil(Math.min(sum, whole)), isMeasured: files.every((file) => times[file]) }
}
