import { join } from 'node:path'
import { GrpcClient } from '../../../base/node/grpc/client.js'
import { ProtoReader, ProtoWriter, wire } from '../../../base/protowire.js'
import { realClock } from '../../../base/real-clock.js'
import type { GrpcServer } from '../../../base/node/grpc/listen.js'
import { serveGrpc } from '../../../base/node/grpc/server.js'

/** A fake device plugin that exposes each device through an environment variable and a device file. */
export class FakeDevicePlugin {
  /** The method and device IDs of each call. */
  readonly calls: string[] = []
  readonly #directory: string
  readonly #resource: string
  readonly #socket: string
  #devices: Readonly<Record<string, boolean>>
  #changed: () => void = () => undefined
  #server: GrpcServer | undefined

  /** `directory` is the device-plugins directory. `devices` maps each ID to whether the device is healthy. */
  constructor(directory: string, resource: string, devices: Readonly<Record<string, boolean>>) {
    this.#directory = directory
    this.#resource = resource
    this.#devices = devices
    this.#socket = `${resource.replace(/.*\//, '')}.sock`
  }

  async start(): Promise<void> {
    await this.serve()
    await this.register()
  }

  async serve(): Promise<void> {
    const method = (name: string, answer: (ids: readonly string[]) => Uint8Array) =>
      [
        `/v1beta1.DevicePlugin/${name}`,
        {
          unary: async (request: Uint8Array) => {
            const ids = idsOf(request)
            this.calls.push([name, ...ids].join(' '))
            return answer(ids)
          },
        },
      ] as const
    this.#server = await serveGrpc(
      new Map<string, Parameters<typeof serveGrpc>[0] extends ReadonlyMap<string, infer M> ? M : never>([
        method('GetDevicePluginOptions', () => flag(1)),
        method('PreStartContainer', () => new Uint8Array()),
        method('Allocate', (ids) => this.#grant(ids)),
        ['/v1beta1.DevicePlugin/ListAndWatch', { serverStream: () => this.#list() }],
      ]),
      { path: join(this.#directory, this.#socket) },
    )
  }

  /** Registers with the kubelet, and rejects with the kubelet's error. */
  async register(version = 'v1beta1', resource = this.#resource): Promise<void> {
    const kubelet = new GrpcClient({ clock: realClock(), socketPath: join(this.#directory, 'kubelet.sock') })
    const request = message((text) => {
      text(1, version)
      text(2, this.#socket)
      text(3, resource)
    })
    await kubelet.call('/v1beta1.Registration/Register', request, 30_000).finally(() => kubelet.close())
  }

  setDevices(devices: Readonly<Record<string, boolean>>): void {
    this.#devices = devices
    this.#changed()
  }

  async stop(): Promise<void> {
    await this.#server?.close()
  }

  async *#list(): AsyncIterable<Uint8Array> {
    for (;;) {
      const changed = new Promise<void>((resolve) => (this.#changed = resolve))
      const writer = new ProtoWriter()
      for (const [id, healthy] of Object.entries(this.#devices)) {
        writer.tag(1, wire.bytes)
        writer.bytes(
          message((text) => {
            text(1, id)
            text(2, healthy ? 'Healthy' : 'Unhealthy')
          }),
        )
      }
      yield writer.finish()
      await changed
    }
  }

  #grant(ids: readonly string[]): Uint8Array {
    const inner = new ProtoWriter()
    const part = (field: number, ...texts: string[]) => {
      inner.tag(field, wire.bytes)
      inner.bytes(message((text) => texts.forEach((value, index) => text(index + 1, value))))
    }
    part(1, 'FAKE_DEVICES', ids.join(','))
    for (const id of ids) part(3, `/dev/fake-${id}`, '/dev/null', 'rw')
    const writer = new ProtoWriter()
    writer.tag(1, wire.bytes)
    writer.bytes(inner.finish())
    return writer.finish()
  }
}

function message(write: (text: (field: number, value: string) => void) => void): Uint8Array {
  const writer = new ProtoWriter()
  write((field, value) => {
    writer.tag(field, wire.bytes)
    writer.string(value)
  })
  return writer.finish()
}

function flag(field: number): Uint8Array {
  const writer = new ProtoWriter()
  writer.tag(field, wire.varint)
  writer.varint(1)
  return writer.finish()
}

/** The IDs are in field 1, which an AllocateRequest nests one level deeper. */
function idsOf(request: Uint8Array): string[] {
  const reader = new ProtoReader(request)
  const ids: string[] = []
  while (!reader.done) {
    reader.tag()
    const bytes = reader.bytes()
    if (bytes[0] === 0x0a) ids.push(...idsOf(bytes))
    else ids.push(new TextDecoder().decode(bytes))
  }
  return ids
}
