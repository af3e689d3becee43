/** Rejects the options of `up` whose needs are not met. Each step of `up` checks the needs whose facts it has just learned. */
import { QuorateError } from '../../../base/errors.js'
import { needsOwnApiServer } from '../../upstream/choice.js'
import { isGiven, type Need } from './option.js'
import { type OptionValues, optionsInOrder } from './table.js'

type Rejection = (flag: string, values: OptionValues) => QuorateError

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
  ownWorkloads: notInCopy("a copy never runs the source's containers"),
  ownTopology: notInCopy('the source determines the nodes and networks'),
  anyControlPlane: notInCopy("a copy needs Quorate's own store and control plane"),
  newNodes: notInCopy('the copied nodes keep their own zones'),
  savedCluster: orOmit('works only with --restore', 'Add --restore FILE'),
  noDriver: (flag) => badUsage(`--driver conflicts with ${flag}, because it creates a lab`, omitOne),
  engine: orOmit('works only with nodes that are containers', 'Add --driver docker or --driver podman'),
  noEngine: (flag, { driver }) => badUsage(`${flag} does not work with --driver ${driver}, whose hosts start from an image`, omitOne),
  lab: orOmit('works only in a lab', 'Create one with --driver docker'),
  simulatedPods: orOmit('has no effect in a lab, which simulates no pods', 'Create a simulated cluster'),
  faultRules: orOmit('is not available in a lab', 'Create a simulated cluster'),
  ipv6: orOmit("is not available with --runtime process, whose pods use this machine's network", 'Use --runtime cri'),
  imagePulls: orOmit('needs nodes that pull images', 'Add --runtime cri'),
  noConfigFile: orOmit('conflicts with --config, which lists the nodes', 'Change the nodes in the file'),
  init: orOmit('has no effect if you run init and join yourself', 'Omit --no-init'),
  preparedHosts: orOmit('has no effect on hosts that you prepare yourself', 'Omit --host-root'),
  ownApiServer: needsOwnApiServer,
  ownComponents: (flag) =>
    badUsage(
      `${flag} cannot be used with --distribution upstream, because Quorate installs nothing in that root`,
      `${omitOne} With ${flag}, you can install upstream's packages on the hosts yourself.`,
    ),
  noInit: (flag) =>
    badUsage(
      `${flag} needs --no-init, because Quorate installs nothing in that root`,
      'Add --no-init. Then prepare each host as the deployment guide describes.',
    ),
}

/** Throws QuorateError BadUsage if a given option has a need that is false in `isMet`. The needs are checked in that object's order. */
export function checkNeeds(values: OptionValues, isMet: Readonly<Partial<Record<Need, boolean>>>): void {
  for (const need of Object.keys(isMet) as Need[]) {
    const flag = isMet[need] ? undefined : flagThatNeeds(need, values)
    if (flag) throw rejections[need](flag, values)
  }
}

function flagThatNeeds(need: Need, values: OptionValues): string | undefined {
  for (const [name, option] of optionsInOrder()) {
    const value = values[name]
    if (!isGiven(option, value)) continue
    if (option.needs?.includes(need)) return option.flag
    if (option.needsByValue?.[String(value)]?.includes(need)) return `${option.flag} ${value}`
  }
  return undefined
}
