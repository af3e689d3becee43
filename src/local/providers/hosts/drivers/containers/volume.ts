/** The volume on a host's /var. It also has the copy of the host's root, so it is all that a new container needs. */
import { QuorateError } from '../../../../../base/errors.js'
import { commandOn } from '../../../../context.js'
import type { RootCopy, StoredLab } from '../../driver.js'
import { containerSettings } from '../../lab-state.js'
import { containerName } from './container.js'
import type { Inventory } from './inventory.js'
import { copyDirectory } from './root-copy.js'

const describeCopy = `cd ${copyDirectory} && [ -e saved ] || exit 0
cat saved
[ ! -e complete ] || echo complete`

export class HostVolume {
  /** The name has the lab's ID, because the engine would reuse another volume of the same name. */
  readonly name: string
  readonly #lab: StoredLab
  readonly #inventory: Inventory
  readonly #host: string

  constructor(lab: StoredLab, inventory: Inventory, host: string) {
    const settings = containerSettings(lab.state)
    this.name = `${containerName(lab.state, settings, host)}-${settings.id}`
    this.#lab = lab
    this.#inventory = inventory
    this.#host = host
  }

  async exists(): Promise<boolean> {
    return (await this.#inventory.volumes()).includes(this.name)
  }

  async create(): Promise<void> {
    const { engine, label } = this.#inventory
    // Podman rejects this command if an interrupted one has already created the volume.
    await engine.must(['volume', 'create', `--label=${label}`, this.name]).catch(async (error: unknown) => {
      if (!(await this.exists())) throw error
    })
  }

  async remove(): Promise<void> {
    await this.#inventory.engine.must(['volume', 'rm', '--force', this.name])
  }

  /** Returns the engine's arguments, up to the program, for a temporary container that reads the volume or the given mounts. */
  readerArgs(mountFlag = `--volume=${this.name}:/var:ro`): string[] {
    return this.helperArgs(mountFlag)
  }

  /** Returns those arguments for a temporary container that has additional flags. */
  helperArgs(...additional: readonly string[]): string[] {
    const flags = ['--rm', '--interactive', '--sig-proxy=false', '--pull=never', '--network=none', '--security-opt=label=disable']
    return ['run', ...flags, `--label=${this.#inventory.label}`, ...additional, containerSettings(this.#lab.state).image]
  }

  /** Returns undefined if the volume does not exist or has no copy. */
  async rootCopy(): Promise<RootCopy | undefined> {
    if (!(await this.exists())) return undefined
    const [savedAt, complete] = await this.#inventory.engine.lines([...this.readerArgs(), 'sh', '-c', describeCopy])
    return savedAt ? { savedAt, isComplete: complete !== undefined } : undefined
  }

  /** Throws QuorateError if a new container would be an empty host. */
  async checkRestorable(container: string): Promise<void> {
    if (await this.rootCopy()) return
    const { name, hosts } = this.#lab.state
    const remains = (await this.exists())
      ? `The volume ${this.name} still has the host's /var, but no copy of its other files. Copy the data that you need from it first.`
      : `Its volume ${this.name} has been removed too.`
    const removal = hosts.length > 1 ? `If the other nodes work, run \`${commandOn(name, `node remove ${this.#host}`)}\`. ` : ''
    throw new QuorateError('HostNotMade', `cannot boot host ${this.#host}: its container ${container} has been removed`, {
      remedy: `${remains} ${removal}To give up the whole cluster, run \`quorate delete ${name}\`.`,
    })
  }
}
