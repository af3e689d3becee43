/** Stores the latest result of each test between runs of one build. */
import { existsSync, readFileSync } from 'node:fs'
import { writeFileAtomically } from '../../../src/base/node/files.js'
import type { TestResult } from '../conformance/report.js'

interface StoredResults {
  readonly build: string
  readonly results: readonly TestResult[]
}

/** Returns no results if the file has those of another build. */
export function readResults(path: string, build: string): Map<string, TestResult> {
  const stored = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as StoredResults) : undefined
  const results = stored?.build === build ? stored.results : []
  return new Map(results.map((result) => [result.name, result]))
}

export function saveResults(path: string, build: string, results: ReadonlyMap<string, TestResult>): void {
  const stored: StoredResults = { build, results: [...results.values()] }
  writeFileAtomically(path, JSON.stringify(stored, null, 2))
}
