import { type FSWatcher, watch } from 'node:fs'
import { mkdir, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'
import { bool, repeatedStrings, sparseMessage, string } from '../../base/proto-messages.js'

/**
 * Discovers CSI, DRA and device plugins by their sockets in the registration directory (KEP-595). It calls GetInfo, passes the plugin to
 * the handler for its type, and notifies the plugin of the result. A plugin is deregistered when its socket disappears.
 */
export interface GrpcCaller {
  call(path: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array>
  close(): void
}

export interface Plugin {
  readonly name: string
  /** The resolved path of the plugin's socket. */
  readonly endpoint: string
  readonly versions: readonly string[]
}

export interface PluginHandler {
  /** Registers a plugin and resolves to a function that deregisters it. Rejects if the plugin is invalid. */
  take(plugin: Plugin): Promise<() => Promise<void>>
}

export interface PluginWatcherOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** The plugins_registry directory. */
  readonly directory: string
  /** Maps a path that a plugin reports to its path on disk. */
  readonly resolve: (path: string) => string
  readonly connect: (socketPath: string) => GrpcCaller
  /** The handlers by plugin type. */
  readonly handlers: Readonly<Record<string, PluginHandler>>
}

/** The messages of pluginregistration.v1. */
const pluginInfo = sparseMessage({ type: string(1), name: string(2), endpoint: string(3), supportedVersions: repeatedStrings(4) })
const registrationStatus = sparseMessage({ pluginRegistered: bool(1), error: string(2) })

const callMs = 5_000
/** A periodic rescan covers missed file system events. */
const rescanMs = 10_000

export class PluginWatcher {
  readonly #options: PluginWatcherOptions
  /** The registered plugins by registration socket. */
  readonly #sockets = new Map<string, { readonly inode: number; readonly letGo: () => Promise<void> }>()
  #watcher: FSWatcher | undefined
  #cancel: Cancel = () => undefined
  #scanning: Promise<void> | undefined
  #again = false
  #stopped = false

  constructor(options: PluginWatcherOptions) {
    this.#options = options
  }

  async start(): Promise<void> {
    const { directory, logger } = this.#options
    try {
      await mkdir(directory, { recursive: true, mode: 0o750 })
      this.#watcher = watch(directory, () => void this.scan())
      this.#watcher.on('error', () => undefined)
      this.#watcher.unref()
    } catch (error) {
      // This happens on a host that has used up its inotify instances.
      logger.warn(
        warning('Cannot watch for plugins, checking periodically instead', { changesNoResult: 'the periodic scan finds the same plugins' }),
        { error: messageOf(error) },
      )
    }
    await this.scan()
    this.#plan()
  }

  stop(): void {
    this.#stopped = true
    this.#cancel()
    this.#watcher?.close()
  }

  /** Scans the directory. A call during a scan queues one more scan. */
  scan(): Promise<void> {
    if (this.#scanning) {
      this.#again = true
      return this.#scanning
    }
    this.#scanning = this.#scanNow().finally(() => {
      this.#scanning = undefined
      if (!this.#again || this.#stopped) return
      this.#again = false
      void this.scan()
    })
    return this.#scanning
  }

  #plan(): void {
    this.#cancel = this.#options.clock.timer(rescanMs, () => {
      void this.scan().finally(() => {
        if (!this.#stopped) this.#plan()
      })
    })
  }

  async #scanNow(): Promise<void> {
    const { directory, logger } = this.#options
    const present = new Map<string, number>()
    for (const name of await readdir(directory).catch(() => [])) {
      if (name.startsWith('.')) continue
      const path = join(directory, name)
      const found = await stat(path).catch(() => undefined)
      if (found?.isSocket()) present.set(path, found.ino)
    }
    for (const [path, { inode, letGo }] of this.#sockets) {
      if (present.get(path) === inode) continue
      this.#sockets.delete(path)
      await letGo()
    }
    for (const [path, inode] of present) {
      if (this.#sockets.has(path) || this.#stopped) continue
      await this.#register(path, inode).catch((error: unknown) =>
        logger.warn(warning('Failed to register a plugin', retried), { socket: path, error: messageOf(error) }),
      )
    }
  }

  async #register(path: string, inode: number): Promise<void> {
    const { connect, resolve, logger, handlers } = this.#options
    const registrar = connect(path)
    const invoke = (method: string, request: Uint8Array) => registrar.call(`/pluginregistration.Registration/${method}`, request, callMs)
    const notifyStatus = (error = '') =>
      invoke('NotifyRegistrationStatus', registrationStatus.encode({ pluginRegistered: error === '', error }))
    try {
      const { type = '', name = '', endpoint = path, supportedVersions = [] } = pluginInfo.decode(await invoke('GetInfo', new Uint8Array()))
      try {
        const handler = handlers[type]
        if (!handler) throw new Error(`handler not found corresponding to type "${type}"`)
        const letGo = await handler.take({ name, endpoint: resolve(endpoint.replace(/^unix:\/\//, '')), versions: supportedVersions })
        this.#sockets.set(path, { inode, letGo })
      } catch (error) {
        await notifyStatus(messageOf(error)).catch(() => undefined)
        throw error
      }
      await notifyStatus()
      logger.info('Registered a plugin', { type, name, endpoint })
    } finally {
      registrar.close()
    }
  }
}
