/** A lab's host in namespaces of this machine, which can read the host's files directly. */
import { keepingLegacyVolumes } from '../../../../linux/legacy-volumes.js'
import type { Fabric } from '../../../../linux/namespaces/fabric.js'
import { type HostSpec, Host as LinuxHost } from '../../../../linux/namespaces/host.js'
import { filesIn, type LogFile } from '../../../../logs/log-files.js'
import { type LogsOptions, hostPodSource, printLog } from '../../../../logs/logs.js'
import { type Host, isActive, type Power, type StoredLab } from '../../driver.js'

/** A partition is a bridge whose name has this prefix and the partition's number. */
export const bridgePrefix = 'split'

export class NamespaceHost extends LinuxHost implements Host {
  readonly #lab: StoredLab

  constructor(lab: StoredLab, fabric: Fabric, spec: HostSpec) {
    super(fabric, spec)
    this.#lab = lab
  }

  get partition(): number | undefined {
    const { otherBridge } = this
    return otherBridge === undefined ? undefined : Number(otherBridge.slice(bridgePrefix.length))
  }

  async power(): Promise<Power> {
    if (!this.running) return 'off'
    return this.paused ? 'paused' : 'on'
  }

  turnOff(how: 'stop' | 'kill'): Promise<void> {
    return keepingLegacyVolumes({ pid: this.pid, disk: this.diskPath('/') }, () => (how === 'stop' ? this.shutDown() : this.powerCut()))
  }

  async withSocket<T>(path: string, use: (address: string) => Promise<T>): Promise<T> {
    return use(this.path(path))
  }

  root(): string {
    return this.path('')
  }

  /** The host's own journalctl is preferred, because this machine may have an older one or none. */
  async journalCommand(args: readonly string[]): Promise<string[]> {
    const argv = ['journalctl', ...args]
    return (await isActive(this)) ? this.command(argv) : [...argv, `--directory=${this.journalDirectory}`]
  }

  printPodLog(prefix: string, options: LogsOptions): Promise<void> {
    const { state, context } = this.#lab
    return printLog(state.name, hostPodSource(this.diskPath('/'), prefix), context.clock, options)
  }

  /** The journal is a mount, and so is not part of this directory. */
  logFiles(): AsyncIterable<LogFile> {
    return filesIn(this.diskPath('/var/log'))
  }
}
