import { expect, test } from 'vitest'
import { proxyFromEnvironment } from './proxy-settings.js'

test.each([
  ['https://api.example.com', '', true],
  ['https://localhost:6443', '', false],
  ['https://127.8.0.1', '', false],
  ['https://[::1]', '', false],
  ['https://api.example.com', 'other.org, *', false],
  ['https://api.example.com', 'EXAMPLE.com', false],
  ['https://example.com', 'example.com', false],
  ['https://notexample.com', 'example.com', true],
  ['https://example.com', '.example.com', true],
  ['https://example.com', '*.example.com', true],
  ['https://a.b.example.com', '*.example.com', false],
  ['https://example.com', 'example.com:443', false],
  ['https://example.com:6443', 'example.com:443', true],
  ['https://bücher.example', 'bücher.example', false],
  ['https://10.1.2.3:6443', '10.0.0.0/8', false],
  ['https://10.1.2.3', '10.9.9.9/8', false],
  ['https://11.1.2.3', '10.0.0.0/8,::/0', true],
  ['https://10.1.2.3', '10.0.0.0/33,2.3,:443,,10.*', true],
  ['https://10.1.2.3:6443', '10.1.2.3:6443', false],
  ['https://10.1.2.3:6443', '10.1.2.3:443', true],
  ['https://[fd00::5]', 'fd00::/8', false],
  ['https://[fd00::5]', 'fd00:0::5', false],
  ['https://[fd00::5]:6443', '[fd00::5]:6443', false],
  ['https://[fd00::5]:6443', '[fd00::5]:443', true],
])('%s with NO_PROXY=%j is proxied: %s', (server, NO_PROXY, isProxied) => {
  expect(proxyFromEnvironment(server, { HTTPS_PROXY: 'proxy:3128', NO_PROXY })?.href).toBe(isProxied ? 'http://proxy:3128/' : undefined)
})

test("the server's scheme selects the variable, and upper case wins", () => {
  const env = { HTTPS_PROXY: 'socks5://upper', https_proxy: 'lower', HTTP_PROXY: '', http_proxy: 'plain', no_proxy: 'direct' }
  const hosts = ['https://a', 'http://a', 'https://direct'].map((server) => proxyFromEnvironment(server, env)?.host)
  expect(hosts).toEqual(['upper', 'plain', undefined])
  expect(proxyFromEnvironment('https://a', { HTTP_PROXY: 'plain' })).toBeUndefined()
})

test('an invalid proxy is an error that does not show its password', () => {
  expect(() => proxyFromEnvironment('https://a', { https_proxy: 'ftp://ada:hunter2@proxy' })).toThrow(
    /^https_proxy is not an http, https or socks5 URL$/,
  )
})
