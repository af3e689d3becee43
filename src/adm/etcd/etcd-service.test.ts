import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { unitText } from '../service/systemd.js'
import { etcdSpec, memberService } from './etcd-service.js'

const launcher = { node: '/usr/bin/node', entry: '/opt/quorate.js' }

it.each([
  ['pod', 'journalctl -xeu kubelet'],
  ['service', 'journalctl -xeu etcd'],
])('finds the service of a member that runs as a %s', (runsAs, logs) => {
  const files = { kind: () => 'directory', list: () => [] }

  expect(memberService({ runsAs }, files, launcher, new VirtualClock()).logs).toBe(logs)
})

it('starts a dedicated member with the flags in its environment file', () => {
  const unit = unitText(etcdSpec, launcher)

  expect(unit).toMatch(/^EnvironmentFile=-?\/etc\/etcd\/etcd\.env$/m)
  expect(unit).toMatch(/^ExecStart=\/usr\/bin\/node \/opt\/quorate\.js etcd-host \$ETCD_ARGS$/m)
})
