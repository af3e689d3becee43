/** Chooses the driver of a lab from the flags, the environment and this machine. */
import { InvalidArgumentError } from 'commander'
import { overlap, parseCidr } from '../../api/ip.js'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import type { LocalCluster } from '../../local/cluster.js'
import type { LocalContext } from '../../local/context.js'
import { Engine, type EngineKind, engineKinds, isEngine } from '../../local/engine/engine.js'
import { canRunLab, engineNames } from '../../local/engine/info.js'
import { missingForHosts } from '../../local/linux/namespaces/needs.js'
import { type DriverKind, driverKinds, type Progress } from '../../local/config/options.js'
import { checkNeeds } from '../../local/config/up-options/needs.js'
import type { OptionValues } from '../../local/config/up-options/table.js'

/** Returns undefined if the defaults or the existing cluster decide. Throws QuorateError if the flags do not fit the driver. */
export async function chooseDriver(
  { clock }: LocalContext,
  flags: OptionValues,
  existing: LocalCluster | undefined,
  progress: Progress,
): Promise<DriverKind | undefined> {
  checkNeeds(flags, { noDriver: flags.driver === undefined })
  const driver = flags.driver ?? (existing ? undefined : await defaultDriver(clock, flags, progress))
  const used = driver ?? existing?.driver
  checkNeeds({ ...flags, driver: used }, { noEngine: !isEngine(used), engine: isEngine(used) })
  return driver
}

async function defaultDriver(clock: Clock, { runtime, hostRoot }: OptionValues, progress: Progress): Promise<DriverKind | undefined> {
  if ((runtime !== undefined && runtime !== 'hosts') || hostRoot !== undefined) return undefined
  return driverFromEnvironment(process.env) ?? (runtime === 'hosts' ? await fallbackEngine(clock, progress) : undefined)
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
