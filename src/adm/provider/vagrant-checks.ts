/** Finds the mistakes in the flags of `quorate provider vagrant` that would otherwise appear only after minutes of `vagrant up`. */
import { type Cidr, overlap, parseCidr } from '../../api/ip.js'
import { QuorateError } from '../../base/errors.js'
import { type Warning, warning } from '../../base/warning.js'
import { cpuCountMin, memoryBytesMin } from '../preflight/init-checks.js'
import { countLimits, podSubnet, type VagrantOptions } from './vagrant.js'

type Layout = Pick<VagrantOptions, 'controlPlanes' | 'workers' | 'network' | 'cpus' | 'memoryMiB'>

const virtualBoxRange = '192.168.56.0/21'
const usedRanges = {
  '10.0.2.0/24': "VirtualBox's NAT network",
  '192.168.121.0/24': "libvirt's management network",
  '10.96.0.0/12': 'the default Service CIDR',
  [podSubnet]: 'the pod CIDR',
}

/** Returns warnings about settings that work only with some providers or flags. Throws BadUsage for settings that never work. */
export function checkLayout(layout: Layout): Warning[] {
  const { controlPlanes, workers, network, cpus, memoryMiB } = layout
  const limits = countLimits(layout)
  requireRange('--control-planes', controlPlanes, 1, limits.controlPlanes)
  requireRange('--workers', workers, 0, limits.workers)
  requireRange('--cpus', cpus, 1)
  requireRange('--memory', memoryMiB, 1)
  const warnings = networkWarnings(network)
  const memoryMiBMin = memoryBytesMin / 2 ** 20
  if (cpus < cpuCountMin || memoryMiB <= memoryMiBMin)
    warnings.push(
      warning(
        `"quorate init" requires ${cpuCountMin} CPUs and ${memoryMiBMin} MiB of usable memory. Raise --cpus or --memory, or pass --ignore-preflight-errors=NumCPU,Mem on the control plane VMs.`,
        { chosenWith: '--cpus or --memory' },
      ),
    )
  return warnings
}

function requireRange(flag: string, value: number, min: number, max = Infinity): void {
  if (value < min) throw new QuorateError('BadUsage', `${flag} must be at least ${min}`)
  if (value > max) throw new QuorateError('BadUsage', `${flag} must be at most ${max}, so that each VM has its own address`)
}

function networkWarnings(network: string): Warning[] {
  const subnet = parseCidr(`${network}.0/24`)
  if (subnet?.family !== 'IPv4')
    throw new QuorateError('BadUsage', `--network: ${JSON.stringify(network)} is not a valid network prefix`, {
      remedy: 'Specify the first three octets of an IPv4 address, such as 192.168.56.',
    })
  const chosen = { chosenWith: '--network' }
  const isIn = (range: string): boolean => overlap(subnet, parseCidr(range) as Cidr)
  for (const [range, use] of Object.entries(usedRanges))
    if (isIn(range))
      return [warning(`${network}.0/24 overlaps ${use} (${range}). If you use that range, choose another --network.`, chosen)]
  if (isIn(virtualBoxRange)) return []
  return [
    warning(
      `VirtualBox on Linux allows only ${virtualBoxRange}. If you use it, add the line "* ${virtualBoxRange} ${network}.0/24" to /etc/vbox/networks.conf.`,
      chosen,
    ),
  ]
}
