import { describe, expect, it } from 'vitest'
import { hostNameOf, isRequestUri, parseRequestUri, portOf, urlError } from './request-uri.js'

const errorOf = (text: string) => {
  const url = parseRequestUri(text)
  return 'error' in url ? url.error : undefined
}

describe('a request URI', () => {
  it('validates a fragment as part of the preceding component', () => {
    expect(errorOf('https://a.io:80#x')).toBe('parse "https://a.io:80#x": invalid port ":80#x" after host')
    expect(errorOf('https://a.io#x')).toBe('parse "https://a.io#x": invalid character "#" in host name')
    expect(parseRequestUri('https://a.io/b#x')).toMatchObject({ host: 'a.io', path: '/b' })
    expect(errorOf('https://a.io/?a#%zz')).toBe('parse "https://a.io/?a#%zz": invalid URL escape "%zz"')
  })

  it.each([
    ['', 'empty url'],
    ['a.io', 'invalid URI for request'],
    [':a', 'missing protocol scheme'],
    ['/%4', 'invalid URL escape "%4"'],
    ['http://a b/', 'invalid character " " in host name'],
    ['http://[::1/', "missing ']' in host"],
    ['http://[10.0.0.1]/', 'invalid IP-literal'],
    ['http://a:1:2/', 'invalid port ":1:2" after host'],
    ['http://a|b@c/', 'net/url: invalid userinfo'],
  ])('rejects %j: %s', (text, error) => {
    expect(isRequestUri(text)).toBe(false)
    expect(errorOf(text)).toBe(`parse ${JSON.stringify(text)}: ${error}`)
  })

  it('may list several hosts if the scheme is not HTTP', () => {
    expect(parseRequestUri('mongodb://a:1,b:2/')).toMatchObject({ host: 'a:1,b:2' })
    expect([hostNameOf('[::1]:80'), portOf('[::1]:80'), hostNameOf('[::1]'), portOf('a')]).toEqual(['::1', '80', '::1', ''])
  })

  it('may be relative when parsed as a general URL', () => {
    for (const text of ['', 'a', 'a/b:c', '/a#b', 'a:b', 'https://a.io/']) expect(urlError(text)).toBeUndefined()
    expect(urlError('10.0.0.1:80/a')).toBe('parse "10.0.0.1:80/a": first path segment in URL cannot contain colon')
    expect(urlError('a%zz')).toBe('parse "a%zz": invalid URL escape "%zz"')
    expect(urlError('a#%zz')).toBe('parse "a#%zz": invalid URL escape "%zz"')
  })
})
