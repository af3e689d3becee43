import { describe, expect, test } from 'vitest'
import { type Author, KnownCredentials } from './known-credentials.js'
import { replaceSpans } from './spans.js'

const known = new Set(['postgres', 'db-root', 'orders-db7-0'])
const names = { has: (word: string) => known.has(word), ports: new Set([5432]) }

function hidden(value: string, text: string, author: Author = 'program', suspects: string[] = []): string {
  return replaceSpans(text, new KnownCredentials([value], names, suspects).spansIn(text, author), () => '#')
}

describe('a credential that is not a name', () => {
  test.each([
    ['root', 'root was rejected, and "root" too', '# was rejected, and "#" too'],
    ['root\n', 'tried root.', 'tried #.'],
    ['root', String.raw`failed\nroot`, String.raw`failed\n#`],
    ['root', 'as my-root, root.x and a.b_root-c.d.', 'as #, # and #.'],
    ['4711', 'code 4711', 'code #'],
    ['Plum#T55', 'a xPlum#T55y b', 'a # b'],
    ['a"b\\c', String.raw`got "a\"b\\c"`, 'got "#"'],
    ['open \n  the gate', 'a open the gate b', 'a # b'],
    ['x'.repeat(300), `a ${'x'.repeat(280)} b`, 'a # b'],
  ])('%j is hidden in %j', (value, text, expected) => expect(hidden(value, text)).toBe(expected))

  test.each([
    ['root', 'chroot, roots and 1root'],
    ['root', 'pod DB-root'],
    ['orders-db7', 'pod orders-db7-0'],
    ['certific', 'the certificate'],
    ['true', 'ready=true, with true'],
    ['', 'a b'],
  ])('%j stays in %j', (value, text) => expect(hidden(value, text)).toBe(text))

  test('the longest value wins', () => {
    expect(new KnownCredentials(['open', 'open gate'], names).spansIn('open gate', 'program')).toEqual([[0, 9]])
  })

  test("the doctor's own prose keeps a known word, but no other", () => {
    expect(hidden('Root', 'Root may run it with Root', 'doctor')).toBe('Root may run it with #')
    expect(hidden('zebra', 'Create zebra', 'doctor')).toBe('Create #')
  })
})

describe.each(['postgres', 'Postgres', 'password', '123', '5432'])('the credential %s, which also has another meaning,', (value) => {
  test.each([
    'password=$',
    'DB_PWD: $',
    'the pin is $.',
    '"token":"$"',
    'parsing "$": bad',
    String.raw`parsing \"$\"`,
    'login with $',
    'API_KEY=$',
    'secret: "$"',
    '[Pass = $]',
  ])('is hidden in %s', (form) => expect(hidden(value, `a ${form}`.replace('$', value))).toBe(`a ${form}`.replace('$', '#')))

  test.each([
    'container $ failed',
    'status: [$]',
    'secret "$" not found',
    'secret: $',
    'key $',
    'app=$',
    'with $:80',
    'with $://db',
    'with $-0',
    'with $.shop',
    'with $/web',
    'with $x',
    'budgot $',
    'spin $',
    'with a $',
  ])('stays in %s', (form) => expect(hidden(value, form.replace('$', value))).toBe(form.replace('$', value)))
})

test.each([
  ['password', '(using password: YES)', '(using password: YES)'],
  ['token', 'auth token expired', 'auth token expired'],
  ['postgres', 'with postgres failed. Then a-b', 'with # failed. Then a-b'],
  ['password', 'with password, and then', 'with #, and then'],
  ['postgres', 'login postgres:postgres', 'login postgres:#'],
  ['x', 'x with x, with xy', 'x with #, with xy'],
  ['my-password', 'a my-password b', 'a # b'],
  ['password1', 'a password1 b', 'a # b'],
  ['true1', 'a true1 b', 'a # b'],
  ['untrue', 'a untrue b', 'a # b'],
])('with the credential %s, %j becomes %j', (value, text, expected) => expect(hidden(value, text)).toBe(expected))

test('a suspect is hidden only as a value, exactly as if it were a credential that equals a name', () => {
  const text = 'postgres failed with postgres'
  expect(hidden('', text, 'program', ['postgres'])).toBe('postgres failed with #')
  expect(hidden('postgres', text, 'program', ['postgres'])).toBe('postgres failed with #')
})

describe('an encoded credential', () => {
  function decoded(value: string, text: string): string {
    return replaceSpans(text, new KnownCredentials([value], names).encodedSpansIn(text), () => '#')
  }

  test.each([
    ['root', btoa('root')],
    ['123', btoa('123\n')],
    ['postgres', btoa('app:postgres')],
    ['root', btoa('a:root')],
    ['root', `x${btoa('root')}`],
    ['root', `xyz${btoa('root')}`],
    ['a?b~~c', Buffer.from('a?b~~c').toString('base64url')],
    ['root', '726F6f74'],
    ['root', 'f726f6f74'],
    ['p@ss word', 'p%40ss%20word'],
    ['p@ss word', 'x.p%40ss+word'],
    ['a+b@c', 'a+b%40c'],
  ])('%j is hidden as %s', (value, word) => expect(decoded(value, `got "${word}" here`)).toBe('got "#" here'))

  test.each([btoa('a123b'), btoa('other'), '100%', 'root'])('%s has neither root nor 123', (word) => {
    expect(decoded('root', decoded('123', word))).toBe(word)
  })
})
