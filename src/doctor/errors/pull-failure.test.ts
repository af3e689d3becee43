import { expect, test } from 'vitest'
import { pullFailure, pullText } from './pull-failure.js'

const image = 'ghcr.io/shop/web:2'
const failed = `rpc error: code = Unknown desc = failed to pull and unpack image "${image}": `
const unresolved = `${failed}failed to resolve reference "${image}": `
const head = 'failed to do request: Head "https://ghcr.io/v2/shop/web/manifests/2": '

test.each([
  [`${unresolved}${image}: not found`, 'ghcr.io has no such image or tag'],
  [
    `${unresolved}pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed`,
    'ghcr.io has no such image, or requires credentials for it',
  ],
  [
    `${unresolved}failed to authorize: failed to fetch anonymous token: unexpected status: 403 Forbidden`,
    'ghcr.io has no such image, or requires credentials for it',
  ],
  [`${failed}no match for platform in manifest: not found`, "the image is not built for the node's CPU architecture"],
  [`${unresolved}${head}dial tcp [::1]:443: connect: connection refused`, 'the node cannot reach ghcr.io: connection refused'],
  [`${unresolved}${head}dial tcp: lookup ghcr.io on 10.0.0.2:53: no such host`, 'the hostname ghcr.io does not resolve on the node'],
  [
    `${unresolved}${head}tls: failed to verify certificate: x509: certificate signed by unknown authority`,
    'the node does not trust the certificate of ghcr.io: certificate signed by unknown authority',
  ],
  [`${unresolved}${head}http: server gave HTTP response to HTTPS client`, 'ghcr.io serves HTTP, not HTTPS'],
  [`${head}dial tcp: lookup ghcr.io: Temporary failure in name resolution`, 'the hostname ghcr.io does not resolve on the node'],
  [`${unresolved}${head}Bad Gateway`, 'Bad Gateway'],
  [`Container image "${image}" is not present with pull policy of Never`, 'the image is not on the node, and imagePullPolicy is Never'],
])('%s', (message, why) => {
  const failure = pullFailure(image, message)

  expect([failure.why, failure.message].filter(Boolean).join(': ')).toBe(why)
})

test('the default registry is docker.io', () => {
  expect(pullFailure('app:dev', 'docker.io/library/app:dev: not found').why).toBe('docker.io has no such image or tag')
  expect(pullFailure('shop/app', 'not found').why).toContain('docker.io')
  expect(pullFailure('localhost:5000/app', 'not found').why).toContain('localhost:5000')
})

test('the prefixes of wrapped errors are removed', () => {
  expect(pullText(`Back-off pulling image "${image}": ErrImagePull: ${unresolved}${head}Bad Gateway`)).toBe(`${head}Bad Gateway`)
})
