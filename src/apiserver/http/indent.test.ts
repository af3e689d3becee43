import { expect, it } from 'vitest'
import { Indent, indenting } from './indent.js'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

it('indents JSON like JSON.stringify for any chunk boundary', () => {
  const value = { a: [], b: {}, c: [1, { d: 'x "{,:[" \\', e: null }], 'ü\\"': [[true], [{}]] }
  const bytes = encoder.encode(`${JSON.stringify(value)}\n`)
  for (let cut = 0; cut < bytes.length; cut++) {
    const indent = new Indent()
    const parts = [bytes.subarray(0, cut), bytes.subarray(cut)].map((part) => decoder.decode(indent.add(part).slice(), { stream: true }))
    const next = bytes[cut]
    if (next !== undefined && next < 0x80) expect(parts.join('')).toBe(JSON.stringify(value, null, 2))
  }
})

const answer = (query: string, agent?: string, path = '/api/v1/pods', type = 'application/json'): string => {
  let text = ''
  const responder = indenting(
    {
      respond: (_, __, chunks) => {
        text = chunks.map((chunk) => decoder.decode(chunk)).join('')
      },
      stream: () => expect.fail('no stream'),
    },
    { path, query: new URLSearchParams(query), method: 'GET', agent },
  )
  responder.respond(200, { 'content-type': type }, [encoder.encode('{"a":1}')])
  return text
}
const pretty = '{\n  "a": 1\n}'

it.each([
  ['pretty=true', undefined, pretty],
  ['pretty=1', 'kubectl/v1.36', pretty],
  ['', 'curl/8.5.0', pretty],
  ['pretty=false', 'curl/8.5.0', '{"a":1}'],
  ['pretty', 'kubectl/v1.36', '{"a":1}'],
  ['', undefined, '{"a":1}'],
])('decides whether to indent for ?%s from %s', (query, agent, text) => {
  expect(answer(query, agent)).toBe(text)
})

it('leaves schemas and other types alone', () => {
  expect(answer('', 'curl/8', '/openapi/v2')).toBe('{"a":1}')
  expect(answer('', 'curl/8', '/api', 'application/yaml')).toBe('{"a":1}')
})
