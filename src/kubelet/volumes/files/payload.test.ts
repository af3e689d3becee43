import { expect, it } from 'vitest'
import type { Payload } from './atomic-writer.js'
import { configMapFiles, downwardFiles } from './payload.js'

const owners = (files: Payload) => [...files.values()].map(({ uid }) => uid)
const map = { metadata: {}, data: { a: '1' } }
const keys = { mode: 0o644, optional: false }

it("a file belongs to its item's user, then to the volume's default user, and otherwise to root", () => {
  const items = [
    { key: 'a', path: 'own', user: 0 },
    { key: 'a', path: 'default' },
  ]
  expect(owners(configMapFiles(map, { ...keys, items, user: 1000 }))).toEqual([0, 1000])
  expect(owners(configMapFiles(map, { ...keys, user: 1000 }))).toEqual([1000])
  expect(owners(configMapFiles(map, keys))).toEqual([undefined])
  expect(owners(downwardFiles({ metadata: {} }, items, { mode: 0o644, user: 1000, allocatable: {}, hostIps: [] }))).toEqual([0, 1000])
})

it("a container without a limit gets its pod's, or else the node's", () => {
  const pod = { metadata: {}, spec: { resources: { limits: { cpu: '2' } }, containers: [{ name: 'c' }] } }
  const items = ['cpu', 'memory'].map((path) => ({ path, resourceFieldRef: { containerName: 'c', resource: `limits.${path}` } }))
  const files = downwardFiles(pod, items, { mode: 0o644, allocatable: { cpu: '8', memory: '1Ki' }, hostIps: [] })
  expect([...files.values()].map(({ data }) => String(data))).toEqual(['2', '1024'])
})
