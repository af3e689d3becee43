import { expect, it } from 'vitest'
import { parseFieldSelector } from '../../api/selectors/field.js'
import { parseLabelSelector } from '../../api/selectors/label.js'
import type { Cell, Layout } from './cell.js'
import { compileFilter } from './filter.js'
import { GroupIndex } from './group-index.js'

const layout = { fieldNames: ['spec.nodeName'] } as unknown as Layout
const groupOf = (name: string, labels: string, fields: string) => ({
  name,
  filter: compileFilter(layout, { namespace: '', labels: parseLabelSelector(labels), fields: parseFieldSelector(fields) }),
})
const pod = (node: string, labels = {}) => ({ key: 'ns/pod', fields: [node], labels }) as unknown as Cell

const groups = [
  groupOf('all', '', ''),
  groupOf('not a', '', 'spec.nodeName!=a'),
  groupOf('a', '', 'spec.nodeName=a'),
  groupOf('a again', '', 'spec.nodeName=a'),
  groupOf('b', '', 'spec.nodeName=b'),
  groupOf('unbound', '', 'spec.nodeName='),
  groupOf('web', 'app=web', ''),
]

function candidates(old: Cell | undefined, cell: Cell | undefined, removed: string[] = []): string[] {
  const index = new GroupIndex<(typeof groups)[number]>()
  for (const group of groups) index.add(group)
  for (const group of groups) if (removed.includes(group.name)) index.delete(group)
  const names: string[] = []
  index.forEachCandidate(old, cell, ({ name }) => names.push(name))
  return names
}

it.each([
  ['a creation', undefined, pod('b'), ['b']],
  ['a deletion', pod('b'), undefined, ['b']],
  ['an update', pod('a'), pod('a'), ['a', 'a again']],
  ['a binding', pod(''), pod('b'), ['unbound', 'b']],
  ['a removed label', pod('c', { app: 'web' }), pod('c'), ['web']],
  ['a pod of another node', pod('c'), pod('c'), []],
])('visits each group that %s can concern once', (_, old, cell, names) => {
  expect(candidates(old, cell)).toEqual(['all', 'not a', ...names])
})

it('forgets only the deleted groups', () => {
  expect(candidates(pod('a', { app: 'web' }), pod('b'), ['all', 'a', 'web'])).toEqual(['not a', 'a again', 'b'])
  expect(candidates(pod('a'), pod('b'), ['a', 'a again'])).toEqual(['all', 'not a', 'b'])
})
