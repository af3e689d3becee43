/** Rejects the options of `up` whose needs are not met. Each step of `up` checks the needs whose facts it has just learned. */
import { QuorateError } from '../../../base/errors.js'
import { needsOwnApiServer } from '../../upstream/choice.js'
import { isGiven, type Need } from './option.js'
import { type OptionName, type OptionValues, optionsInOrder } from './table.js'

interface Rejection {
  error(flag: string, values: OptionValues): QuorateError
  /** The options that are reported before the others. */
  readonly first?: readonly OptionName[]
}

const badUsage = (message: string, remedy: string): QuorateError => new QuorateError('BadUsage', message, { remedy })

const orOmit =
  (problem: string, remedy: string) =>
  (flag: string): QuorateError =>
    badUsage(`${flag} ${problem}`, `${remedy}, or omit ${flag}.`)

const notInCopy =
  (reason: string) =>
  (flag: string): QuorateError =>
    badUsage(`${flag} conflicts with --from, because ${reason}`, `Omit ${flag}.`)

const omitOne = 'Omit one of the flags.'

const rejections: Readonly<Record<Need, Rejection>> = {
  ownWorkloads: { error: notInCopy("a copy never runs the source's containers"), first: ['runtime'] },
  ownTopology: { error: notInCopy('the source determines the nodes and networks') },
  anyControlPlane: { error: notInCopy("a copy needs Quorate's own store and control plane") },
  newNodes: { error: notInCopy('the copied nodes keep their own zones') },
  savedCluster: { error: orOmit('works only with --restore', 'Add --restore FILE') },
  noDriver: { error: (flag) => badUsage(`--driver conflicts with ${flag}, because it creates a lab`, omitOne) },
  engine: { error: orOmit('works only with nodes that are containers', 'Add --driver docker or --driver podman') },
  noEngine: {
    error: (flag, { driver }) => badUsage(`${flag} does not work with --driver ${driver}, whose hosts start from an image`, omitOne),
  },
  lab: { error: orOmit('works only in a lab', 'Create one with --driver docker'), first: ['podNetwork', 'controlPlane', 'offline'] },
  simulatedPods: { error: orOmit('has no effect in a lab, which simulates no pods', 'Create a simulated cluster') },
  faultRules: { error: orOmit('is not available in a lab', 'Create a simulated cluster') },
  ipv6: { error: orOmit("is not available with --runtime process, whose pods use this machine's network", 'Use --runtime cri') },
  imagePulls: { error: orOmit('needs nodes that pull images', 'Add --runtime cri') },
  noConfigFile: { error: orOmit('conflicts with --config, which lists the nodes', 'Change the nodes in the file') },
  init: {
    error: orOmit('has no effect if you run init and join yourself', 'Omit --no-init'),
    first: ['config', 'zones', 'ipFamily', 'podNetwork'],
  },
  preparedHosts: { error: orOmit('has no effect on hosts that you prepare yourself', 'Omit --host-root') },
  ownApiServer: { error: needsOwnApiServer, first: ['controlPlane', 'faults', 'permissive'] },
  ownComponents: {
    error: (flag) =>
      badUsage(
        `${flag} cannot be used with --distribution upstream, because Quorate installs nothing in that root`,
        `${omitOne} With ${flag}, you can install upstream's packages on the hosts yourself.`,
      ),
  },
  noInit: {
    error: (flag) =>
      badUsage(
        `${flag} needs --no-init, because Quorate installs nothing in that root`,
        'Add --no-init. Then prepare each host as the deployment guide describes.',
      ),
  },
}

/** Throws QuorateError BadUsage if a given option has a need that is false in `isMet`. The needs are checked in that object's order. */
export function checkNeeds(values: OptionValues, isMet: Readonly<Partial<Record<Need, boolean>>>): void {
  for (const need of Object.keys(isMet) as Need[]) {
    const flag = isMet[need] ? undefined : flagThatNeeds(need, values)
    if (flag) throw rejections[need].error(flag, values)
  }
}

function flagThatNeeds(need: Need, values: OptionValues): string | undefined {
  for (const [name, option] of optionsInOrder(rejections[need].first)) {
    const value = values[name]
    if (!isGiven(option, value)) continue
    if (option.needs?.includes(need)) return option.flag
    if (option.needsByValue?.[String(value)]?.includes(need)) return `${option.flag} ${value}`
  }
  return undefined
}
