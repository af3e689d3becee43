import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { inMountOrder } from './mount-order.js'

it.each([
  { inner: '/data/missing', readOnly: false, first: '/data' },
  { inner: '/data/present', readOnly: true, first: '/data' },
  { inner: '/data/missing', readOnly: true, first: '/data/missing' },
])('mounts $first first for $inner in a directory with readOnly: $readOnly', ({ inner, readOnly, first }) => {
  const source = mkdtempSync(join(tmpdir(), 'quorate-order-'))
  onTestFinished(() => rmSync(source, { recursive: true }))
  mkdirSync(join(source, 'present'))

  const ordered = inMountOrder([inner, '/data'].map((target) => ({ source, target, readOnly })))

  expect(ordered[0]?.target).toBe(first)
})
