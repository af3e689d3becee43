import { describe, expect, it } from 'vitest'
import {
  type ContainerMachine,
  checkContainerNeeds,
  containerWarnings,
  missingEgress,
  missingNeeds,
  unenforcedLimits,
} from './container-needs.js'

const bridgeSetting = '/proc/sys/net/bridge/bridge-nf-call-iptables'
const whole: ContainerMachine = {
  os: 'linux',
  isRoot: false,
  user: { name: 'me', id: 1000 },
  hasCniPlugins: true,
  hasProgram: () => true,
  read: (path) => (path.startsWith('/etc/sub') ? 'me:100000:65536\n' : path === bridgeSetting ? '0\n' : undefined),
  canMakeNamespaces: () => true,
  canOpenTun: () => true,
  delegation: () => ({ cause: 'this machine uses cgroup v1', remedy: 'use cgroup v2' }),
}

describe('the requirements for running containers', () => {
  it('are met by a complete machine', () => {
    expect(missingNeeds(whole)).toEqual([])
  })

  it('are reported together, each with the command that fixes it', () => {
    const bare: ContainerMachine = {
      ...whole,
      hasCniPlugins: false,
      hasProgram: (name) => !['runc', 'newuidmap', 'newgidmap'].includes(name),
      read: (path) =>
        path === '/proc/sys/kernel/apparmor_restrict_unprivileged_userns' ? '1\n' : path === '/etc/os-release' ? 'ID=ubuntu' : undefined,
      canMakeNamespaces: () => false,
    }
    const remedies = missingNeeds(bare).map(({ remedy }) => remedy)
    expect(remedies).toEqual([
      'sudo apt-get install runc uidmap containernetworking-plugins',
      'sudo usermod --add-subuids 100000-165535 --add-subgids 100000-165535 me',
      'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0',
      'sudo modprobe br_netfilter',
    ])
    expect(() => checkContainerNeeds(bare)).toThrow(
      /not installed: runc, newuidmap, newgidmap, the CNI plugins\n.*\/etc\/subuid and \/etc\/subgid/,
    )
  })

  it.each<Partial<ContainerMachine>>([{ os: 'win32' }, { hasCniPlugins: false }, { canMakeNamespaces: () => false }])(
    'suggest Docker on a machine with %o',
    (machine) => {
      expect(() => checkContainerNeeds({ ...whole, ...machine })).toThrow(
        expect.objectContaining({ remedy: expect.stringContaining('quorate up --driver docker') }),
      )
    },
  )

  it('are fewer for root, and suggest another runtime on a system without containers', () => {
    const root = { ...whole, isRoot: true, hasProgram: (name: string) => name !== 'newuidmap', read: () => undefined }
    expect(missingNeeds(root)).toEqual([])
    expect(missingNeeds({ ...whole, os: 'darwin' })[0]?.remedy).toContain('--runtime process')
  })
})

it.each<[Partial<ContainerMachine>, RegExp[]]>([
  [{ isRoot: true }, []],
  [{}, [/^Error: .*limits are not enforced.*cgroup v1.*use cgroup v2/]],
  [{ delegation: () => ({ slice: '/app.slice' }) }, [/enable-linger me$/]],
  [{ delegation: () => ({ slice: '/app.slice' }), read: (path) => (path.endsWith('linger/me') ? '' : undefined) }, []],
  [{ canOpenTun: () => false }, [/^Error: .*limits are not enforced/, /^Error: .*no outbound network access.*\/dev\/net\/tun/]],
  [
    { isRoot: true, hasProgram: (name) => name !== 'slirp4netns', read: (path) => (path === '/etc/os-release' ? 'ID=fedora' : undefined) },
    [/^Error: pods have no outbound network access.*dnf install slirp4netns/],
  ],
  [
    { isRoot: true, read: (path) => (path.endsWith('cgroup.controllers') ? 'cpuset cpu io pids\n' : undefined) },
    [/^Error: memory.*cmdline\.txt/],
  ],
])('reports the features that pods lack on a machine with %o', (machine, expected) => {
  const errors = [unenforcedLimits, missingEgress]
    .flatMap((check) => check({ ...whole, ...machine }))
    .map(({ message, remedy }) => `Error: ${message}. ${remedy}`)
  expect([...errors, ...containerWarnings({ ...whole, ...machine })]).toEqual(expected.map((pattern) => expect.stringMatching(pattern)))
})
