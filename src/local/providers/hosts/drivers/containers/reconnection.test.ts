import { execFileSync, spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { systemPath } from '../../../../command-host.js'
import { addressesScript } from './address-scripts.js'
import { onReconnection } from './reconnection.js'

const isolated = ['--user', '--map-root-user', '--net', '--mount', '--pid', '--fork', '--kill-child', 'bash', '--norc', '-euc']
const env = { PATH: systemPath, RANGE: '192.0.2.0/24', MAC: '02:00:00:00:00:11', IPV6: '', HAS_LOST_SUBNET: '' }
const canIsolate = spawnSync('unshare', [...isolated, 'ip link add name probe type veth'], { env }).status === 0

/** Imitates the engine, and the hang-up by systemd. `configured` returns when the background process has configured an interface. */
const prelude = `mount -t tmpfs tmpfs /mnt
mkfifo /mnt/done
exec 4<> /mnt/done
attach() { ip link add name "$1" type veth peer name "peer-$1"; ip link set "peer-$1" up; ip address add "$2/24" dev "$1"; ip link set "$1" up; }
route() { ip route add default via 192.0.2.1; }
configured() { read -r -u 4 name; echo "$name:" $(ip -4 -oneline address show dev "$name" | awk '{ print $4 }'); }
configure() {
${addressesScript}
}
attach eth0 "$FIRST"; route; configure
${onReconnection('configure; echo "$interface" >&4')}
until awk '$2 == 0 && $4 ~ /[1-9a-f]/ { found = 1 } END { exit !found }' /proc/net/netlink; do sleep 0.01; done
kill -HUP $!`

function run(variables: object, script: string): string[] {
  const options = { env: { ...env, ...variables }, encoding: 'utf8', timeout: 60_000 } as const
  return execFileSync('unshare', [...isolated, `${prelude}\n${script}`], options)
    .trim()
    .split('\n')
}

describe.skipIf(!canIsolate)('a container that the engine connects again (needs user namespaces)', () => {
  const withTwoAddresses = { IP: '198.19.0.11', FIRST: '192.0.2.2', HAS_LAB_SUBNET: '' }

  it("gets the lab's address back each time, under the same name or another", () => {
    const script = `ip link delete eth0; attach eth0 192.0.2.2; route; configured
      ip link delete eth0; attach eth1 192.0.2.3; route; configured; ip -brief link show eth1 | awk '{ print $3 }'`
    expect(run(withTwoAddresses, script)).toEqual(['eth0: 192.0.2.2/24 198.19.0.11/24', 'eth1: 192.0.2.3/24 198.19.0.11/24', env.MAC])
  })

  it('puts its fixed address before the one that the engine has assigned instead, and keeps the default route', () => {
    const script = 'ip link delete eth0; attach eth1 192.0.2.130; route; configured; ip route show default'
    expect(run({ IP: '192.0.2.11', FIRST: '192.0.2.11', HAS_LAB_SUBNET: 'yes' }, script)).toEqual([
      'eth1: 192.0.2.11/24 192.0.2.130/24',
      'default via 192.0.2.1 dev eth1',
    ])
  })

  it("ignores a user's changes, another network and an interface without a default route", () => {
    const script = `ip address delete 198.19.0.11/24 dev eth0; attach other 203.0.113.2
      ip link delete eth0; attach unfinished 192.0.2.4; ip link delete unfinished
      attach eth1 192.0.2.2; route; configured`
    expect(run(withTwoAddresses, script)).toEqual(['eth1: 192.0.2.2/24 198.19.0.11/24'])
  })
})
