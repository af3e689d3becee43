import { ProtoReader, ProtoWriter, wire } from '../../base/protowire.js'

/** Encodes and decodes the protobuf messages of the device plugin API (v1beta1). */
export interface PluginRegistration {
  readonly version: string
  /** Name of the plugin's socket in the directory of device plugins. */
  readonly endpoint: string
  readonly resourceName: string
  readonly options: PluginOptions
}

export interface PluginOptions {
  readonly preStartRequired: boolean
  readonly preferredAllocationAvailable: boolean
}

export interface Device {
  readonly id: string
  readonly healthy: boolean
}

/** The settings that a container needs to use its devices. */
export interface DeviceGrant {
  readonly envs: Readonly<Record<string, string>>
  readonly mounts: readonly { readonly containerPath: string; readonly hostPath: string; readonly readOnly: boolean }[]
  readonly devices: readonly { readonly containerPath: string; readonly hostPath: string; readonly permissions: string }[]
  readonly annotations: Readonly<Record<string, string>>
  readonly cdiDevices: readonly string[]
}

/** Calls `read` for each field, and skips the field unless `read` returns true. */
function fields(reader: ProtoReader, read: (field: number, reader: ProtoReader) => boolean | void): void {
  while (!reader.done) {
    const { field, type } = reader.tag()
    if (read(field, reader) !== true) reader.skip(type)
  }
}

export function readRegistration(bytes: Uint8Array): PluginRegistration {
  const texts = ['', '', '', '']
  let options: PluginOptions = { preStartRequired: false, preferredAllocationAvailable: false }
  fields(new ProtoReader(bytes), (field, reader) => {
    if (field >= 1 && field <= 3) texts[field] = reader.string()
    else if (field === 4) options = optionsOf(reader.nested())
    else return false
    return true
  })
  const [, version = '', endpoint = '', resourceName = ''] = texts
  return { version, endpoint, resourceName, options }
}

export function readOptions(bytes: Uint8Array): PluginOptions {
  return optionsOf(new ProtoReader(bytes))
}

function optionsOf(reader: ProtoReader): PluginOptions {
  const flags = [false, false, false]
  fields(reader, (field, from) => {
    if (field !== 1 && field !== 2) return false
    flags[field] = from.varint() !== 0
    return true
  })
  return { preStartRequired: flags[1] === true, preferredAllocationAvailable: flags[2] === true }
}

/** Decodes a ListAndWatchResponse. */
export function readDevices(bytes: Uint8Array): Device[] {
  const devices: Device[] = []
  fields(new ProtoReader(bytes), (field, reader) => {
    if (field !== 1) return false
    let [id, health] = ['', '']
    fields(reader.nested(), (part, from) => {
      if (part === 1) id = from.string()
      else if (part === 2) health = from.string()
      else return false
      return true
    })
    devices.push({ id, healthy: health === 'Healthy' })
    return true
  })
  return devices
}

function strings(writer: ProtoWriter, field: number, values: readonly string[]): void {
  for (const value of values) {
    writer.tag(field, wire.bytes)
    writer.string(value)
  }
}

/** AllocateRequest for one container. */
export function allocateRequest(ids: readonly string[]): Uint8Array {
  const writer = new ProtoWriter()
  writer.tag(1, wire.bytes)
  writer.message(() => strings(writer, 1, ids))
  return writer.finish()
}

export function preStartRequest(ids: readonly string[]): Uint8Array {
  const writer = new ProtoWriter()
  strings(writer, 1, ids)
  return writer.finish()
}

export function preferredRequest(available: readonly string[], mustInclude: readonly string[], size: number): Uint8Array {
  const writer = new ProtoWriter()
  writer.tag(1, wire.bytes)
  writer.message(() => {
    strings(writer, 1, available)
    strings(writer, 2, mustInclude)
    writer.tag(3, wire.varint)
    writer.varint(size)
  })
  return writer.finish()
}

export function readPreferred(bytes: Uint8Array): string[] {
  const ids: string[] = []
  const each = (reader: ProtoReader, take: (from: ProtoReader) => void) =>
    fields(reader, (field, from) => {
      if (field !== 1) return false
      take(from)
      return true
    })
  each(new ProtoReader(bytes), (container) => each(container.nested(), (from) => ids.push(from.string())))
  return ids
}

/** Returns the undecoded ContainerAllocateResponse in an AllocateResponse. */
export function containerResponse(bytes: Uint8Array): Uint8Array | undefined {
  let response: Uint8Array | undefined
  fields(new ProtoReader(bytes), (field, reader) => {
    if (field !== 1) return false
    response = reader.bytes().slice()
    return true
  })
  return response
}

export function readGrant(bytes: Uint8Array): DeviceGrant {
  const grant = { envs: {} as Record<string, string>, annotations: {} as Record<string, string> }
  const [mounts, devices, cdiDevices]: [DeviceGrant['mounts'][number][], DeviceGrant['devices'][number][], string[]] = [[], [], []]
  fields(new ProtoReader(bytes), (field, reader) => {
    if (field < 1 || field > 5) return false
    const [first, second, third, flag] = partsOf(reader.nested())
    if (field === 1) grant.envs[first] = second
    else if (field === 2) mounts.push({ containerPath: first, hostPath: second, readOnly: flag })
    else if (field === 3) devices.push({ containerPath: first, hostPath: second, permissions: third })
    else if (field === 4) grant.annotations[first] = second
    else cdiDevices.push(first)
    return true
  })
  return { ...grant, mounts, devices, cdiDevices }
}

/** Decodes a nested message of the response. Each has up to three strings, except that a mount's third field is a boolean. */
function partsOf(reader: ProtoReader): [string, string, string, boolean] {
  const texts = ['', '', '', '']
  let flag = false
  while (!reader.done) {
    const { field, type } = reader.tag()
    if (field > 3) reader.skip(type)
    else if (type === wire.varint) flag = reader.varint() !== 0
    else texts[field] = reader.string()
  }
  return [texts[1] ?? '', texts[2] ?? '', texts[3] ?? '', flag]
}
