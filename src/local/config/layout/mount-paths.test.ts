import { expect, it } from 'vitest'
import { hostTarget, mountProviding, mountTouching } from './mount-paths.js'

const mountsAt = (...targets) => targets.map((target) => ({ source: '/data', target }))

it.each([
  ['/var/run', '/run'],
  ['/var/run/kubernetes', '/run/kubernetes'],
  ['/var/runner', '/var/runner'],
  ['/srv/var/run', '/srv/var/run'],
  ['/bin', '/usr/bin'],
  ['/lib/modules', '/usr/lib/modules'],
  ['/library', '/library'],
  ['/var/lib', '/var/lib'],
])('a mount at %s is at %s on a host', (target, path) => {
  expect(hostTarget({ target })).toBe(path)
})

it.each([
  ['/etc/hosts', '/etc'],
  ['/etc/ssl/certs/a.pem', '/etc/ssl/certs'],
  ['/etc/ssl', '/etc/ssl'],
  ['/etcd', undefined],
])('%s comes from the mount at %s', (path, target) => {
  expect(mountProviding(path, mountsAt('/etc/ssl', '/etc/ssl/certs', '/etc'))?.target).toBe(target)
})

it.each([
  ['/var/lib', true],
  ['/var/lib/kubelet', true],
  ['/var/lib/kubelet/seccomp', true],
  ['/var/run/kubernetes', true],
  ['/var/lib/kubelet-notes', false],
  ['/var/li', false],
])('a reset endangers a mount at %s: %s', (target, isAtRisk) => {
  expect(mountTouching(['/var/lib/kubelet', '/run/kubernetes'], mountsAt('/srv', target))?.target).toBe(isAtRisk ? target : undefined)
})

it('finds nothing on a node without mounts', () => {
  expect([mountProviding('/etc'), mountTouching(['/etc'])]).toEqual([undefined, undefined])
})
