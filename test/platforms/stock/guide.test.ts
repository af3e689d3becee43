/** `make suite NAME=stock` is slow and runs rarely. These tests notice at once when an edit to the guides would break it. */
import { expect, it } from 'vitest'
import { switchDirectoryCommands } from '../../../src/adm/preflight/other-network-checks.js'
import { restrictOomScoreCommands } from '../../../src/adm/preflight/runtime-checks.js'
import { creation, fillIn, preparation, stepsOf } from './guide.js'

it.each([
  ['12', 'micromamba create', 'nodejs npm'],
  ['13', 'nodejs npm', 'micromamba'],
])('installs Node.js on Debian %s in one way, before Quorate', (debian, own, other) => {
  const scripts = preparation({ debian, isControlPlane: true })
  expect(scripts.slice(-2)).toEqual([expect.stringContaining(own), expect.stringContaining('npm install -g')])
  expect(scripts.join('\n')).not.toContain(other)
})

it.each([true, false])('installs etcd only on a control plane node (%s)', (isControlPlane) => {
  const script = preparation({ debian: '13', isControlPlane }).join('\n')
  expect(script.includes('etcd-server')).toBe(isControlPlane)
  expect(script).not.toContain('scp')
})

it('prints the same fix as the OOMScore check', () => {
  expect(stepsOf('hosts/deploy.md', 'Hosts that are containers').map(({ script }) => script)).toEqual([restrictOomScoreCommands.join('\n')])
})

it('prints the same fix as the CNIPluginDirectory check', () => {
  expect(stepsOf('hosts/networking.md', 'Installing another pod network')[0]?.script).toBe(
    switchDirectoryCommands('/usr/lib/cni').join('\n'),
  )
})

it('fills in a join command from the output of init', () => {
  const { joinControlPlane } = creation()
  expect(fillIn(joinControlPlane, '--token a.b \\\n --discovery-token-ca-cert-hash sha256:c \\\n --certificate-key d')).toBe(
    'quorate join 10.89.0.5:6443 --token a.b --discovery-token-ca-cert-hash sha256:c --control-plane --certificate-key d',
  )
  expect(() => fillIn(joinControlPlane, '')).toThrow('init printed no value for TOKEN')
})
