import { describe, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { network } from './main.js'

const deps = { clock: new VirtualClock(), random: seededRandom(1), logger: silentLogger, resolvePath: (path: string) => path }

describe('quorate network', () => {
  it.each([
    [[], '--kubeconfig is required'],
    [['--iface=eth0'], 'unknown flag: --iface'],
    [['--backend=wireguard'], '--backend: unknown backend "wireguard": must be auto, host-gw or vxlan'],
    [['--mtu=500'], '--mtu: invalid value 500: must be between 1280 and 65535'],
    [['--vxlan-port=70000'], '--vxlan-port: invalid value 70000: must be between 1 and 65535'],
    [['--bridge=a/b'], '--bridge: invalid interface name "a/b"'],
    [['--kubeconfig=x', '--healthz-bind-address=localhost'], '--healthz-bind-address: invalid address "localhost"'],
  ])('rejects %j: %s', (argv, message) => {
    expect(() => network.start(argv, deps)).toThrow(message)
  })

  it('names its flags with their defaults', () => {
    expect(network.help()).toContain('--cni-conf-dir string (default /etc/cni/net.d)')
  })
})
