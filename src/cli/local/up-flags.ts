/** Adds the table of `up`'s options to the command line. */
import { type Command, Option } from 'commander'
import { groups, type ValueSyntax } from '../../local/config/up-options/option.js'
import { type OptionValues, optionsInOrder } from '../../local/config/up-options/table.js'
import type { EngineInfo } from '../../local/engine/info.js'
import { repeated } from '../repeated-flag.js'
import { withDistributionOptions } from './distribution-options.js'
import { labSubnet } from './driver-choice.js'
import { registryAddress, registryMirrors, zoneList } from './layout-values.js'
import { portList, portNumber, wholeNumber, withChoices } from './values.js'

export interface UpFlags extends OptionValues {
  /** The node image of `quorate kind create cluster`. */
  readonly image?: string
  /** Set by `quorate kind create cluster`. */
  readonly kindNames?: true
  /** Set if `quorate kind create cluster` has chosen `controlPlane` itself. That choice overrules no pinned version. */
  readonly isControlPlaneImplied?: true
  /** The report of the engine, if `quorate kind create cluster` has queried it to choose the driver. */
  readonly engineInfo?: EngineInfo | undefined
  readonly wait: number
  readonly output?: 'json'
}

const parsers: Readonly<Record<NonNullable<ValueSyntax['parser']>, (option: Option) => Option>> = {
  count: (option) => option.argParser(wholeNumber),
  port: (option) => option.argParser(portNumber),
  ports: (option) => option.argParser(portList),
  list: (option) => option.argParser(repeated),
  zones: (option) => option.argParser(zoneList),
  registry: (option) => option.argParser(registryAddress),
  mirrors: (option) => option.argParser(registryMirrors),
  subnet: (option) => option.argParser(labSubnet),
}

export function withUpOptions(command: Command): Command {
  for (const [, { flag, value, help }] of optionsInOrder()) {
    if (!help) continue
    const [group, text] = help
    const option = value ? withValue(new Option(`${flag} <${value.name}>`, text), value) : new Option(flag, text)
    command.addOption(option.helpGroup(group))
  }
  return withDistributionOptions(command.optionsGroup('Advanced flags for upstream Kubernetes:'), groups.modifiers)
}

function withValue(option: Option, { parser, choices, suggest = () => undefined }: ValueSyntax): Option {
  if (choices) return withChoices(option, choices, suggest)
  return parser ? parsers[parser](option) : option
}
