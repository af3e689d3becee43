import { expect, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { parseFleetNodes } from './nodes-file.js'

const parse = (text: string) => parseFleetNodes(text, 'nodes.yaml', silentLogger)

test('a file with known fields is read, and a misspelled field is an error', () => {
  expect(parse('nodes: [{ name: a, taints: [] }]').nodes).toEqual([{ name: 'a', taints: [] }])
  expect(() => parse('nodes: [{ name: a, taint: [] }]')).toThrow('nodes.yaml: these fields are unknown: nodes[0].taint.')
})
