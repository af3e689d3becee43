/** Chooses the driver of a lab from the flags, the environment and this machine. */
import { InvalidArgumentError } from 'commander'
import { overlap, parseCidr } from '../../api/ip.js'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import type { Runtime } from '../../local/capabilities.js'
import type { LocalCluster } from '../../local/cluster.js'
import type { LocalContext } from '../../local/context.js'
import { Engine, type EngineKind, engineKinds, isEngine } from '../../local/engine/engine.js'
import { canRunLab, engineNames } from '../../local/engine/info.js'
import { missingForHosts } from '../../local/linux/namespaces/needs.js'
import { type DriverKind, driverKinds, type Progress } from '../../local/config/options.js'

export interface DriverFlags {
  readonly driver?: DriverKind
  readonly runtime?: Runtime
  readonly hostRoot?: string
  readonly nodeImage?: string
  readonly subnet?: string
  readonly allowKernelModules?: true
}

/** Returns undefined if the defaults or the existing cluster decide. Throws QuorateError if the flags do not fit the driver. */
export async function chooseDriver(
  { clock }: LocalContext,
  flags: DriverFlags,
  existing: LocalCluster | undefined,
  progress: Progress,
): Promise<DriverKind | undefined> {
  const { runtime, hostRoot } = flags
  const isOtherRuntime = runtime !== undefined && runtime !== 'hosts'
  if (flags.driver && isOtherRuntime)
    throw new QuorateError('BadUsage', `--driver conflicts with --runtime ${runtime}, because it creates a lab`, {
      remedy: 'Omit one of the flags.',
    })
  let { driver } = flags
  if (!existing && !isOtherRuntime && hostRoot === undefined) {
    driver ??= driverFromEnvironment(process.env)
    if (runtime === 'hosts') driver ??= await fallbackEngine(clock, progress)
  }
  checkFlags(flags, driver ?? existing?.driver)
  return driver
}

function checkFlags({ hostRoot, nodeImage, subnet, allowKernelModules }: DriverFlags, driver: DriverKind | undefined): void {
  if (isEngine(driver) && hostRoot !== undefined)
    throw new QuorateError('BadUsage', `--host-root does not work with --driver ${driver}, whose hosts start from an image`, {
      remedy: 'Omit one of the flags.',
    })
  const ofEngines = { '--node-image': nodeImage, '--subnet': subnet, '--allow-kernel-modules': allowKernelModules }
  const [flag] = Object.entries(ofEngines).find(([, value]) => value !== undefined) ?? []
  if (!isEngine(driver) && flag)
    throw new QuorateError('BadUsage', `${flag} works only with nodes that are containers`, {
      remedy: `Add --driver docker or --driver podman, or omit ${flag}.`,
    })
}

const privateRanges = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16'].flatMap((range) => parseCidr(range) ?? [])

/** Parses the value of --subnet. */
export function labSubnet(text: string): string {
  const cidr = text.endsWith('.0/24') ? parseCidr(text) : undefined
  if (cidr && privateRanges.some((range) => overlap(range, cidr))) return text
  throw new InvalidArgumentError('Specify a private IPv4 network with the prefix length 24, such as 192.168.189.0/24.')
}

/** Returns the driver that QUORATE_DRIVER names. Throws QuorateError for an unknown one. */
function driverFromEnvironment({ QUORATE_DRIVER: value }: NodeJS.ProcessEnv): DriverKind | undefined {
  const driver = driverKinds.find((kind) => kind === value)
  if (driver || !value) return driver
  throw new QuorateError('BadUsage', `QUORATE_DRIVER names the unknown driver ${JSON.stringify(value)}`, {
    remedy: `Unset it, or set it to one of these: ${driverKinds.join(', ')}.`,
  })
}

/** Returns a usable container engine if this machine cannot run hosts in namespaces, and reports that choice. */
async function fallbackEngine(clock: Clock, progress: Progress): Promise<EngineKind | undefined> {
  const [need] = missingForHosts()
  if (!need) return undefined
  for (const kind of engineKinds) {
    if (!(await canRunLab(new Engine(kind, clock)))) continue
    progress.done(`Using ${engineNames[kind]} (--driver ${kind}), because this machine cannot run the hosts itself: ${need.cause}`)
    return kind
  }
  return undefined
}
