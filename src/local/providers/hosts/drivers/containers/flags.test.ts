import { describe, expect, it } from 'vitest'
import { mountFlag } from './flags.js'

describe('mountFlag', () => {
  const flagFor = (target: string): string => mountFlag({ source: '/from', target, readOnly: true })

  it.each([
    ['/var/run/docker.sock', '/run/docker.sock'],
    ['/var/lock', '/run/lock'],
    ['/var/lock/lvm', '/run/lock/lvm'],
    ['/etc/localtime', '/usr/share/zoneinfo/Etc/UTC'],
    ['/usr/lib/ssl/cert.pem', '/etc/ssl/certs/ca-certificates.crt'],
    ['/usr/lib/ssl/certs/own.pem', '/etc/ssl/certs/own.pem'],
  ])('resolves the absolute link in %s', (target, resolved) => {
    expect(flagFor(target)).toBe(`--volume=/from:${resolved}:ro`)
  })

  it.each(['/var/run', '/var/runner/a', '/var/locks', '/data/var/run/a', '/usr/lib/ssl/misc', '/lib/modules'])('keeps %s', (target) => {
    expect(flagFor(target)).toBe(`--volume=/from:${target}:ro`)
  })
})
