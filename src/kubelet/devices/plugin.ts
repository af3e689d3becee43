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

/** A client for one device plugin (v1beta1.DevicePlugin). */
export interface DeviceCaller {
  call(path: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array>
  /** Yields the messages of a server stream. Throws if the stream breaks. */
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

  /** Combines the plugin's registered options with those from GetDevicePluginOptions. */
  async open(registered: PluginOptions): Promise<void> {
    const reported = await this.#call('GetDevicePluginOptions', nothing).then(readOptions, () => registered)
    this.#options = {
      preStartRequired: reported.preStartRequired || registered.preStartRequired,
      preferredAllocationAvailable: reported.preferredAllocationAvailable || registered.preferredAllocationAvailable,
    }
  }

  #call(method: string, request: Uint8Array, timeoutMs = callMs): Promise<Uint8Array> {
    return this.#caller.call(`/v1beta1.DevicePlugin/${method}`, request, timeoutMs)
  }

  /** Yields the full device list on each change, until the plugin exits. */
  async *devices(): AsyncIterable<readonly Device[]> {
    for await (const bytes of this.#caller.stream('/v1beta1.DevicePlugin/ListAndWatch', nothing)) yield readDevices(bytes)
  }

  /** Returns the plugin's preferred allocation, or an empty list if it does not support the call. */
  async preferred(available: readonly string[], mustInclude: readonly string[], size: number): Promise<readonly string[]> {
    if (!this.#options.preferredAllocationAvailable) return []
    return readPreferred(await this.#call('GetPreferredAllocation', preferredRequest(available, mustInclude, size)))
  }

  /** Allocates the devices and returns the response for `readGrant`. */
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
