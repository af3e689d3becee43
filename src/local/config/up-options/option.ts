/** Defines a row of the table of `up`'s options. */
import type { ClusterSettings } from '../layout/settings.js'
import type { ProviderOptions } from '../options.js'

export interface UpOption<Value> {
  readonly flag: `--${string}`
  /** Absent for a flag without a value. */
  readonly value?: ValueSyntax
  /** Absent for a flag that several commands share, which brings its own syntax and help. */
  readonly help?: readonly [group: string, text: string]
  /** The conditions without which the option is rejected. */
  readonly needs?: readonly Need[]
  /** The conditions that only some values have. Their errors name the value. */
  readonly needsByValue?: ByValue<Value, readonly Need[]>
  /** The field in which the provider receives the value. */
  readonly field?: KeyFor<ProviderOptions, Value>
  /** The setting in cluster.json that stores the value, or true for a flag without one. An existing cluster must have the same. */
  readonly setting?: KeyFor<ClusterSettings, [Value] extends [boolean] ? true : Value>
  /** The Boolean settings that stand for some values. */
  readonly settingByValue?: ByValue<Value, KeyFor<ClusterSettings, true>>
  /** The setting that is computed from this option and other sources. */
  readonly decides?: keyof ClusterSettings
  /** Returns an existing cluster's value. An option needs it if its default is stored as the absence of a setting. */
  storedValue?(settings: ClusterSettings): Value
}

export interface ValueSyntax {
  /** The placeholder in the help. */
  readonly name: string
  /** The parser that the command line applies. Without it, the value is a string. */
  readonly parser?: 'count' | 'port' | 'ports' | 'list' | 'zones' | 'registry' | 'mirrors' | 'subnet'
  readonly choices?: readonly string[]
  /** Receives any other value in lowercase, and returns the flags that the user may have meant. */
  suggest?(value: string): string | undefined
}

/** A condition that an option can need. */
export type Need =
  // These are met unless the cluster is a copy. A copy has new nodes if its source has none, or with --workers.
  | 'ownWorkloads'
  | 'ownTopology'
  | 'anyControlPlane'
  | 'newNodes'
  // This is met with --restore.
  | 'savedCluster'
  // These depend on the driver.
  | 'noDriver'
  | 'engine'
  | 'noEngine'
  // These are capabilities of the runtime.
  | 'lab'
  | 'simulatedPods'
  | 'faultRules'
  | 'ipv6'
  | 'imagePulls'
  // These are met without --config, --no-init, --host-root and upstream Kubernetes, respectively.
  | 'noConfigFile'
  | 'init'
  | 'preparedHosts'
  | 'ownApiServer'
  // A new lab checks these after its machine, and only for the options that have a `field`.
  | 'ownComponents'
  | 'noInit'

/** The headings in the help. */
export const groups = {
  kind: 'Kind of cluster:',
  modifiers: 'Modifiers:',
  pods: 'Advanced flags for pods and images:',
  network: 'Advanced flags for the network and the API:',
  labs: 'Advanced flags for labs:',
} as const

type ByValue<Value, Entry> = Readonly<Partial<Record<unknown extends Value ? string : Value & string, Entry>>>

/** The keys of `Target` that accept the value. */
type KeyFor<Target, Value> = unknown extends Value
  ? keyof Target
  : { [Key in keyof Target]-?: [Value] extends [Target[Key]] ? Key : never }[keyof Target]

/** Returns whether the user passed the flag. Commander gives a flag such as --no-init the value true otherwise. */
export function isGiven({ flag }: UpOption<unknown>, value: unknown): boolean {
  return flag.startsWith('--no-') ? value === false : value !== undefined && value !== false
}
