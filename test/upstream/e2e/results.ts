/** Stores the latest result of each test between runs. */
import { existsSync, readFileSync } from 'node:fs'
import { writeFileAtomically } from '../../../src/base/node/files.js'
import type { TestResult } from '../conformance/report.js'

export function readResults(path: string): Map<string, TestResult> {
  const results = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as TestResult[]) : []
  return new Map(results.map((result) => [result.name, result]))
}

export function saveResults(path: string, results: ReadonlyMap<string, TestResult>): void {
  writeFileAtomically(path, JSON.stringify([...results.values()], null, 2))
}
