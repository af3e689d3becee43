import {
  allocateRequest,
  containerResponse,
  type Device,
  type PluginOptions,
  preferredRequest,
  preStartRequest,
  readDevices,
  readOptions,
  readPreferred,
} from './messages.js'

/** One device plugin, by its socket (v1beta1.DevicePlugin). */
export interface DeviceCaller {
  call(path: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array>
  /** Messages of a server's stream, until it ends; throws when it breaks. */
  stream(path: string, request: Uint8Array): AsyncIterable<Uint8Array>
  close(): void
}

const callMs = 10_000
/** Upstream's KubeletPreStartContainerRPCTimeoutInSecs. */
const preStartMs = 30_000
const nothing = new Uint8Array()

export class DevicePlugin {
  readonly #caller: DeviceCaller
  #options: PluginOptions = { preStartRequired: false, preferredAllocationAvailable: false }

  constructor(caller: DeviceCaller) {
    this.#caller = caller
  }

  /** Learns what it wants of a kubelet: as it registered, or as it says when it is asked. */
  async open(registered: PluginOptions): Promise<void> {
    const said = await this.#call('GetDevicePluginOptions', nothing).then(readOptions, () => registered)
    this.#options = {
      preStartRequired: said.preStartRequired || registered.preStartRequired,
      preferredAllocationAvailable: said.preferredAllocationAvailable || registered.preferredAllocationAvailable,
    }
  }

  #call(method: string, request: Uint8Array, timeoutMs = callMs): Promise<Uint8Array> {
    return this.#caller.call(`/v1beta1.DevicePlugin/${method}`, request, timeoutMs)
  }

  /** All devices, each time something has changed, until the plugin ends. */
  async *devices(): AsyncIterable<readonly Device[]> {
    for await (const bytes of this.#caller.stream('/v1beta1.DevicePlugin/ListAndWatch', nothing)) yield readDevices(bytes)
  }

  /** Which of `available` it would give, with those that must be among them. */
  async preferred(available: readonly string[], mustInclude: readonly string[], size: number): Promise<readonly string[]> {
    if (!this.#options.preferredAllocationAvailable) return []
    return readPreferred(await this.#call('GetPreferredAllocation', preferredRequest(available, mustInclude, size)))
  }

  /** What a container with these devices is to be given (messages.ts: readGrant). */
  async allocate(ids: readonly string[]): Promise<Uint8Array> {
    const response = containerResponse(await this.#call('Allocate', allocateRequest(ids)))
    if (!response) throw new Error("the device plugin's Allocate response contains no container")
    return response
  }

  async preStart(ids: readonly string[]): Promise<void> {
    if (this.#options.preStartRequired) await this.#call('PreStartContainer', preStartRequest(ids), preStartMs)
  }

  close(): void {
    this.#caller.close()
  }
}
