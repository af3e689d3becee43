import { readFileSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { ContainerConfig } from '../api/types.js'
import { type ComponentImage, componentImage, withCommandScript, withComponent } from './component-container.js'
import { withSubmounts } from './installation.js'

const bind = (hostPath: string, containerPath = hostPath) => ({ hostPath, containerPath })
const image: ComponentImage = {
  name: 'kube-proxy',
  command: 'kube-proxy',
  entrypoint: ['/usr/bin/node', '/quorate/bin/quorate.js', 'kube-proxy'],
  environment: { PATH: '/bin', A: 'default' },
  binds: [bind('/usr'), bind('/etc/ssl/certs')],
}
const configured = (config: Partial<ContainerConfig>) =>
  withComponent({ image: { image: 'id' }, command: [], envs: [], mounts: [], ...config } as ContainerConfig, image)

it.each([
  [[], image.entrypoint],
  [
    ['/usr/local/bin/kube-proxy', '--v=2'],
    [...image.entrypoint, '--v=2'],
  ],
  [['kube-proxi'], ['kube-proxi']],
])('runs the command %j as %j', (command, expected) => {
  expect(configured({ command }).command).toEqual(expected)
})

it("lets the container's own variables and volumes replace the defaults", () => {
  const { envs, mounts } = configured({ envs: [{ key: 'A', value: 'own' }], mounts: [bind('/srv/ssl', '/etc/ssl/')] })
  expect(envs.map(({ key, value }) => `${key}=${value}`)).toEqual(['PATH=/bin', 'A=own'])
  expect(mounts).toEqual([{ ...bind('/usr'), readonly: true }, bind('/srv/ssl', '/etc/ssl/')])
})

it('mounts the file systems under a host directory separately, so that they are read-only too', () => {
  const mountPoints = ['/', '/usr', '/usr/lib/modules', '/usr/lib/modules', '/usr-other']
  expect(withSubmounts([bind('/usr'), bind('/usr/lib', '/lib')], mountPoints)).toEqual([
    bind('/usr'),
    bind('/usr/lib/modules'),
    bind('/usr/lib', '/lib'),
    bind('/usr/lib/modules', '/lib/modules'),
  ])
})

it('runs no command of Quorate that is not a component', () => {
  const options = { node: '', entry: '', names: ['coredns'], nodeFlags: [], environment: {} }
  expect(() => componentImage('reset', { metadata: {} }, options)).toThrow('"reset" is not a Quorate component')
})

it("mounts a script that runs the component under its program's name", () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-command-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const { hostPath, containerPath } = withCommandScript({ ...image, entrypoint: ['/my node', '--lazy', 'kube-proxy'] }, directory).binds.at(
    -1,
  )!
  expect(containerPath).toBe('/quorate/commands/kube-proxy')
  expect(readFileSync(hostPath, 'utf8')).toBe(`#!/quorate/commands/sh\nexec '/my node' --lazy kube-proxy "$@"\n`)
})

describe.runIf(process.platform === 'linux')('the mounts of a component', () => {
  const options = { node: process.execPath, entry: resolve('bin/quorate.js'), names: ['coredns', 'etcd'], nodeFlags: [], environment: {} }
  const directoriesOf = (name: string, hostNetwork: boolean): string[] =>
    componentImage(name, { metadata: {}, spec: { containers: [], hostNetwork } }, options)
      .binds.filter(({ hostPath }) => statSync(hostPath).isDirectory())
      .map(({ containerPath }) => containerPath)

  it("include no directory but Quorate's and Node.js's own in a pod that Pod Security's baseline level can admit", () => {
    expect(directoriesOf('coredns', false).filter((path) => !/^\/quorate\/(bin|dist)$|\/nodejs\//.test(path))).toEqual([])
  })

  it("include the host's programs, but not its configuration, in the host's network", () => {
    const directories = directoriesOf('coredns', true)
    expect(directories).toContain('/usr/bin')
    expect(directories.filter((path) => ['/usr', '/usr/local', '/usr/local/etc', '/usr/share'].includes(path))).toEqual([])
  })

  it('include lmdb and its dependencies for the embedded store, and no other package', () => {
    const packages = directoriesOf('etcd', false).filter((path) => path.includes('node_modules'))
    expect(packages).toEqual(expect.arrayContaining(['/quorate/node_modules/lmdb', '/quorate/node_modules/msgpackr']))
    expect(packages.filter((path) => /node_modules(\/vitest)?$/.test(path))).toEqual([])
  })
})
