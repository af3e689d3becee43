import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { errorCodeOf, scratchDirectory } from '../../../base/testdata/scratch.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { canTryEtcd, findEtcdPrograms, findMemberPrograms, requireEtcd } from './programs.js'
import { script } from './testdata/stand-ins.js'

afterEach(() => vi.unstubAllEnvs())

/** Installs programs such as "bin/etcd@3.4". Only "bin" is on the PATH. A program without a version fails when it runs. */
function install(programs: string): (path: string) => string {
  const root = scratchDirectory()
  for (const [path = '', version] of programs.split(' ').map((each) => each.split('@'))) {
    const [argument, label] = path.endsWith('/etcd') ? ['--version', 'etcd Version'] : ['version', 'tool version']
    script(join(root, path), version ? `[ "$1 $ETCDCTL_API" = '${argument} 3' ] && echo '${label}: ${version}.1'` : 'exit 1')
  }
  vi.stubEnv('PATH', join(root, 'bin'))
  vi.stubEnv('QUORATE_ETCD', '')
  return (path) => join(root, path)
}

describe.skipIf(isWindows)('choosing the restore tool', () => {
  it.each([
    ['own/etcd@3.7 own/etcdutl@3.7 bin/etcdctl@3.4', 'own/etcdutl'],
    ['own/etcd@3.7 own/etcdutl@3.7 bin/etcdutl@3.7', 'own/etcdutl'],
    ['own/etcd@3.7 own/etcdutl@3.6 bin/etcdutl@3.7', 'bin/etcdutl'],
    ['own/etcd@3.7 own/etcdctl@3.7 bin/etcdutl@3.6', 'bin/etcdutl'],
    ['own/etcd@3.7 own/etcdutl bin/etcdutl@3.6', 'bin/etcdutl'],
    ['own/etcd@3.7 bin/etcdutl', 'bin/etcdutl'],
    ['own/etcd@3.10 own/etcdutl@3.11 bin/etcdutl@3.10', 'bin/etcdutl'],
    ['own/etcd@3.6 bin/etcdctl@3.5', 'bin/etcdctl'],
    ['own/etcd@3.5 bin/etcdctl@3.4', 'bin/etcdctl'],
    ['own/etcd@3.5 bin/etcdctl@3.5 bin/etcdutl@3.5', 'bin/etcdutl'],
    ['own/etcd@3.4 own/etcdctl@3.4 bin/etcdutl@3.7', 'own/etcdctl'],
    ['own/etcd@3.4 bin/etcdutl@3.7', 'bin/etcdutl'],
    ['own/etcd bin/etcdutl bin/etcdctl@3.4', 'bin/etcdctl'],
  ])('of %s takes %s', (programs, tool) => {
    const at = install(programs)
    expect(findEtcdPrograms(at('own/etcd'))).toEqual({ etcd: at('own/etcd'), restoreTool: at(tool) })
  })

  it.each([
    ['bin/etcd@3.6 bin/etcdctl@3.4', /for etcd 3\.6: \S+etcdctl is version 3\.4, whose data/, 'Put the etcdutl of etcd 3.6 '],
    ['bin/etcd@3.5 bin/etcdctl@3.6', /etcdctl is version 3\.6, which has no/, 'Put the etcdutl of etcd 3.5 '],
    ['bin/etcd@3.4 bin/etcdctl@3.7', /etcdctl is version 3\.7, which has no/, 'Install etcdutl'],
    ['bin/etcdctl@3.7', /for etcd: /, 'Put the etcdutl of etcd next'],
    ['bin/etcd@3.6', /neither etcdutl nor etcdctl/, 'Put the etcdutl of etcd 3.6 '],
    ['bin/etcd@3.5', /neither etcdutl nor etcdctl/, 'Install etcdutl'],
  ])('rejects %s', (programs, message, remedy) => {
    install(programs)
    const error = { code: 'EtcdctlMissing', message: expect.stringMatching(message), remedy: expect.stringContaining(remedy) }
    expect(() => findEtcdPrograms()).toThrow(expect.objectContaining(error))
  })

  it('takes etcd from its argument, then from QUORATE_ETCD, and then from the PATH', () => {
    const at = install('bin/etcd@3.4 bin/etcdctl@3.4 new/etcd@3.7 new/etcdutl@3.7 own/etcd@3.5')
    expect([findEtcdPrograms().etcd, requireEtcd()]).toEqual([at('bin/etcd'), at('bin/etcd')])
    vi.stubEnv('QUORATE_ETCD', at('new/etcd'))
    expect(findEtcdPrograms()).toEqual({ etcd: at('new/etcd'), restoreTool: at('new/etcdutl') })
    expect(findEtcdPrograms(at('own/etcd')).etcd).toBe(at('own/etcd'))
    expect(findEtcdPrograms(at('lost/etcd'))).toEqual({ etcd: undefined, restoreTool: at('bin/etcdctl') })
    expect(errorCodeOf(() => requireEtcd(at('lost/etcd')))).toBe('EtcdMissing')
  })
})

describe.skipIf(isWindows)("choosing the programs for a host's member", () => {
  const debian = 'bin/etcd@3.4 bin/etcdctl@3.4'
  it.each([
    [undefined, debian, true, 'etcdctl'],
    ['image: quorate/etcd-host:3.7.0', debian, true, 'etcdctl'],
    ['# image: registry.k8s.io/etcd:3.7.0-0\nimage: registry.k8s.io/etcd:3.4.13-0', debian, true, 'etcdctl'],
    ['{"image":"quay.io/coreos/etcd:v3.4.9"}', debian, true, 'etcdctl'],
    ['{"image":"quay.io/coreos/etcd:v3.5.9"}', debian, false, 'etcdctl'],
    ['image: registry.k8s.io/etcd:3.5.21-0', 'bin/etcdctl@3.4', false, 'etcdctl'],
    ['image: registry.k8s.io/etcd:3.10.0-0', 'bin/etcd@3.10 bin/etcdutl@3.7', true, 'etcdutl'],
    ["image: 'registry.k8s.io/etcd:3.7.0-0'", `${debian} bin/etcdutl@3.6`, false, 'etcdutl'],
    ['image: registry.k8s.io/etcd@sha256:00', 'bin/etcd bin/etcdctl@3.4', false, 'etcdctl'],
  ])('with %s and %s', (manifest, programs, canTry, tool) => {
    const at = install(programs)
    expect(findMemberPrograms({ read: () => manifest })).toEqual({
      etcd: canTry ? at('bin/etcd') : undefined,
      restoreTool: at(`bin/${tool}`),
    })
  })

  it("rejects a tool that suits the host's etcd, but not the image", () => {
    install(debian)
    expect(errorCodeOf(() => findMemberPrograms({ read: () => 'image: registry.k8s.io/etcd:3.6.4-0' }))).toBe('EtcdctlMissing')
  })
})

describe.skipIf(isWindows)('testing the snapshots of a running cluster', () => {
  it.each([
    ['bin/etcd@3.6 bin/etcdutl@3.6', ['3.6.8'], true],
    ['bin/etcd@3.10 bin/etcdutl@3.10', ['3.9.1', '3.10.0'], true],
    ['bin/etcd@3.4 bin/etcdctl@3.4', ['3.6.8'], false],
    ['bin/etcd@3.4 bin/etcdctl@3.4', ['4.3.4'], false],
    ['bin/etcd@3.6 bin/etcdctl@3.6', ['3.6.8'], false],
    ['bin/etcdutl@3.6', ['3.6.8'], false],
  ])('with %s and the members %j is possible: %s', (programs, versions, expected) => {
    install(programs)
    expect(canTryEtcd(versions)).toBe(expected)
  })
})
