import { expect, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { parseFleetNodes } from './nodes-file.js'

const parse = (text: string) => parseFleetNodes(text, 'nodes.yaml', silentLogger)

test('a file with known fields is read, and a misspelled field is an error', () => {
  expect(parse('nodes: [{ name: a, taints: [] }]').nodes).toEqual([{ name: 'a', taints: [] }])
  expect(() => parse('nodes: [{ name: a, taint: [] }]')).toThrow('nodes.yaml: these fields are unknown: nodes[0].taint.')
})

test('an eviction threshold must be a quantity or a percentage', () => {
  const parsing = (value: string) => () => parse(JSON.stringify({ nodes: [{ name: 'a', evictionHard: { 'memory.available': value } }] }))
  for (const value of ['500Mi', '7.5%']) expect(parsing(value)).not.toThrow()
  for (const value of ['1GB', '-1Gi', '%']) expect(parsing(value)).toThrow('evictionHard of node a is invalid')
})
