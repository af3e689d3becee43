import { expect, it } from 'vitest'
import type { StaticPod } from '../../manifests/static-pod.js'
import { commandWords, mergePod, mergeSettings, withOneCommand } from './merge.js'

const merge = (generated: object, current: object, wanted: object) => mergeSettings({ current, wanted, generated: [generated] }, 'main')
const pod = (container: object): StaticPod => ({ metadata: { name: 'main' }, spec: { containers: [{ name: 'main', ...container }] } })

it.each([
  ['no change', 1, 1, 1, 1, [], []],
  ['a changed configuration', 1, 1, 2, 2, [], []],
  ['an edit', 1, 2, 1, 2, ['a'], []],
  ['the same change on both sides', 1, 2, 2, 2, [], []],
  ['different changes', 1, 2, 3, 3, [], ['a']],
  ['a list without keys', [{ b: 1 }], [{ b: 2 }], [{ b: 1 }], [{ b: 2 }], ['a'], []],
  ['an added map', undefined, { b: 1 }, undefined, { b: 1 }, ['a'], []],
  ['a removed map that the configuration changes', { b: 1 }, undefined, { b: 2 }, { b: 2 }, [], ['a']],
  ['a map on both sides', undefined, { b: 1 }, { c: 2 }, { b: 1, c: 2 }, ['a.b'], []],
])('merges %s', (_, generated, current, wanted, merged, kept, conflicts) => {
  expect(merge({ a: generated }, { a: current }, { a: wanted })).toEqual({ merged: { a: merged }, kept, conflicts })
})

it('leaves no key for a removed setting or an emptied list', () => {
  const { merged } = merge({ a: 1, env: [{ name: 'A' }, { name: 'B' }] }, { env: [{ name: 'A' }] }, { a: 1, env: [{ name: 'B' }] })
  expect(merged).toStrictEqual({})
})

it("takes no value for an edit that any earlier version had, or that is Quorate's own", () => {
  const isOwn = (setting: string, value: unknown): boolean => setting === 'b' && value === 5
  const versions = { current: { a: 2, b: 5, c: 5 }, wanted: { a: 3, b: 1, c: 1 }, generated: [1, 2].map((a) => ({ a, b: 1, c: 1 })), isOwn }
  expect(mergeSettings(versions)).toEqual({ merged: { a: 3, b: 1, c: 5 }, kept: ['c'], conflicts: [] })
})

it.each([
  ['replace earlier ones', 2, 3, { merged: { a: 3 }, kept: [], conflicts: [] }],
  ['keep an edit if they are unchanged', 4, 2, { merged: { a: 4 }, kept: ['a'], conflicts: [] }],
  ['conflict with an edit if they have changed', 4, 3, { merged: { a: 3 }, kept: [], conflicts: ['a'] }],
])('new patches %s', (_, current, wanted, result) => {
  expect(mergeSettings({ current: { a: current }, wanted: { a: wanted }, generated: [{ a: 1 }], patched: { a: 2 } })).toEqual(result)
})

it.each([
  ['containers', 'name'],
  ['env', 'name'],
  ['volumes', 'name'],
  ['volumeMounts', 'mountPath'],
])('merges %s by %s', (field, key) => {
  const list = (...names: string[]) => ({ [field]: names.map((name) => ({ [key]: name })) })
  expect(merge(list('a'), list('a', 'b'), {})).toEqual({ merged: list('b'), kept: [`${field}[b]`], conflicts: [] })
  expect(merge({}, list('a', 'a'), list('b')).conflicts).toEqual([field])
  expect(merge({}, { [field]: [{ [key]: 'a' }, null] }, list('b')).conflicts).toEqual([field])
  expect(merge({}, { [field]: 'text' }, list('b')).conflicts).toEqual([field])
})

it('merges a container by its fields, but a volume as a whole', () => {
  const both = (field: string) =>
    merge({ [field]: [{ name: 'x' }] }, { [field]: [{ name: 'x', a: 1 }] }, { [field]: [{ name: 'x', b: 1 }] })
  expect(both('containers')).toMatchObject({ merged: { containers: [{ name: 'x', a: 1, b: 1 }] }, kept: ['containers[x].a'] })
  expect(both('volumes').conflicts).toEqual(['volumes[x]'])
})

it('keeps an added annotation while the generated ones go', () => {
  const result = merge({ annotations: { a: '1' } }, { annotations: { a: '1', b: '2' } }, {})
  expect(result).toEqual({ merged: { annotations: { b: '2' } }, kept: ['annotations.b'], conflicts: [] })
  expect(merge({}, { annotations: 'text' }, { annotations: { a: '1' } }).conflicts).toEqual(['annotations'])
})

it("names a setting from the main container or the pod's spec, also in a template", () => {
  const edited = (a: number) => ({
    metadata: { a },
    spec: { a, main: { main: a }, containers: ['main', 'other'].map((name) => ({ name, command: ['run', `--v=${a}`], probe: { a } })) },
  })
  const names = ['metadata.a', 'a', 'main.main', '--v', 'probe.a', 'containers[other].command.--v', 'containers[other].probe.a']
  expect(merge(edited(1), edited(2), edited(1)).kept).toEqual(names)
  expect(merge({ template: edited(1) }, { template: edited(2) }, { template: edited(1) }).kept).toEqual(names)
})

it('merges the flags of a pod in command and args, unless another executable gets them', () => {
  const generated = [pod({ command: ['run', '--a=1', '--b=1'] })]
  const wanted = pod({ command: ['run', '--a=2'], args: ['--b=2'] })
  const patched = pod({ command: ['run', '--a=1'], args: ['--b=3'] })
  expect(mergePod({ current: pod({ command: ['run', '--a=1', '--b=3'], args: ['--c', '1'] }), wanted, generated, patched })).toEqual({
    merged: pod({ command: ['run', '--a=2', '--b=2', '--c=1'] }),
    kept: ['--c'],
    conflicts: [],
  })
  expect(mergePod({ current: pod({ command: ['sh', '--a=1', '--b=1'] }), wanted, generated })).toEqual({
    merged: wanted,
    kept: [],
    conflicts: ['command'],
  })
})

it.each([
  [
    ['run', 'now', '--a', '1', '--b=2'],
    ['run', 'now', '--a=1', '--b=2'],
  ],
  [
    ['--a', '1', '--b', '--a', '2'],
    ['--a=1', '--a=2', '--b'],
  ],
  [
    ['--a=1', 'file', '--b', '--b'],
    ['--a=1', 'file', '--b', '--b'],
  ],
  [
    ['--a', '1', 'file-', '-c', 'script'],
    ['--a=1', 'file-', '-c', 'script'],
  ],
])('writes %j as %j', (words, expected) => {
  expect(commandWords(words)).toEqual(expected)
})

it.each([{ args: ['--a'] }, { command: ['run'] }])('leaves %j as it is', (container) => {
  expect(withOneCommand(pod(container))).toEqual(pod(container))
})
