import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { TestResult } from '../conformance/report.js'
import { readResults, saveResults } from './results.js'

const pass: TestResult = { name: '[sig-node] starts', outcome: 'passed', message: '' }
const results = new Map([[pass.name, pass]])

let file: string
beforeEach(() => {
  file = join(mkdtempSync(join(tmpdir(), 'quorate-results-')), 'results.json')
})
afterEach(() => rmSync(dirname(file), { recursive: true }))

it('has no results before the first run', () => {
  expect(readResults(file, 'first')).toEqual(new Map())
})

it('counts a pass only for the build that passed', () => {
  saveResults(file, 'first', results)

  expect(readResults(file, 'first')).toEqual(results)
  expect(readResults(file, 'second')).toEqual(new Map())
})

it('counts no pass from a file that names no build', () => {
  writeFileSync(file, JSON.stringify([pass]))

  expect(readResults(file, 'first')).toEqual(new Map())
})
