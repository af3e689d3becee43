/** Finds a lab's containers by their label. A name proves nothing: kind, or a lab in another home, can use the same one. */
import type { Clock } from '../../../../../base/clock.js'
import { QuorateError } from '../../../../../base/errors.js'
import { Engine } from '../../../../engine/engine.js'
import { engineInfo, engineNames, engineUnavailable, queryTimeoutMs } from '../../../../engine/info.js'
import type { Power } from '../../driver.js'
import type { EngineOwner } from '../../lab-state.js'

export const labels = {
  /** The ID of the lab that owns a container, volume or network. */
  lab: 'dev.quorate.lab',
  /** The /24 that a container's lab uses. */
  subnet: 'dev.quorate.subnet',
  /** Marks a network that Quorate created for several labs. */
  shared: 'dev.quorate.shared',
} as const

export interface ListedContainer {
  readonly id: string
  readonly name: string
  readonly power: Power
}

export class Inventory {
  readonly engine: Engine
  /** The lab's label with its value. */
  readonly label: string
  readonly #owner: EngineOwner
  #batch: Promise<ListedContainer[]> | undefined

  constructor(owner: EngineOwner, clock: Clock) {
    this.engine = new Engine(owner.engine, clock)
    this.label = `${labels.lab}=${owner.id}`
    this.#owner = owner
  }

  /** Returns the lab's containers as they are now. The calls of one turn of the event loop share a command. */
  list(): Promise<ListedContainer[]> {
    this.#batch ??= new Promise((resolve) => setImmediate(resolve)).then(() => {
      this.#batch = undefined
      return this.#query()
    })
    return this.#batch
  }

  /** Returns the names of the lab's volumes. */
  volumes(): Promise<string[]> {
    return this.engine.lines(['volume', 'ls', '--quiet', `--filter=label=${this.label}`])
  }

  async #query(): Promise<ListedContainer[]> {
    const args = ['ps', '--all', '--no-trunc', `--filter=label=${this.label}`, '--format={{.ID}} {{.Names}} {{.State}}']
    const result = await this.engine.run(args, { timeoutMs: queryTimeoutMs })
    if (result.code !== 0) throw engineUnavailable(this.engine.kind, result)
    const lines = [...result.stdout.matchAll(/^(\w+) (\S+) (.*)$/gm)]
    if (lines.length === 0) await this.#checkEngine()
    return lines.map(([, id = '', name = '', state = '']) => ({ id, name, power: powerIn(state) }))
  }

  /** On another engine, a running lab would look deleted. */
  async #checkEngine(): Promise<void> {
    if ((await engineInfo(this.engine)).id === this.#owner.engineId) return
    throw new QuorateError('EngineUnavailable', `the cluster was created on another ${engineNames[this.engine.kind]} engine`, {
      remedy:
        'Select that engine again, for example with `docker context use` or `podman system connection default`. ' +
        "If it no longer exists, delete the cluster's directory in ~/.quorate/clusters, or in $QUORATE_HOME/clusters.",
    })
  }
}

/** Some versions of Podman 4 print a state such as "Up 2 minutes ago". */
function powerIn(state: string): Power {
  if (/paused/i.test(state)) return 'paused'
  return /^(running|up|stopping)/i.test(state) ? 'on' : 'off'
}
