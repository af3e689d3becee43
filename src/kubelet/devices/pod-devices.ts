/**
 * Implements the pod resources API (v1, KEP-606), which lists each container's devices for monitoring agents and network plugins. It
 * reports no exclusive CPUs or memory, like a kubelet whose CPU and memory managers have the policy None.
 */
import type { Pod } from '../../api/types/core-v1.js'
import { ProtoReader, ProtoWriter, wire } from '../../base/protowire.js'

export interface ResourceDevices {
  readonly resource: string
  readonly ids: readonly string[]
}

/** A ResourceClaim and the devices that a container gets from it (KEP-3695). */
export interface ClaimedDevices {
  readonly claim: string
  readonly devices: readonly { readonly driver: string; readonly pool: string; readonly device: string; readonly cdi: readonly string[] }[]
}

export interface PodDevicesOptions {
  /** Returns the pods that are running or starting. */
  active(): readonly Pod[]
  /** Finds a pod, even a terminated one. */
  find(namespace: string, name: string): Pod | undefined
  devicesOf(uid: string, container: string): readonly ResourceDevices[]
  claimedBy(pod: Pod, container: string): readonly ClaimedDevices[]
  /** Returns all healthy devices, including allocated ones. */
  allocatable(): readonly ResourceDevices[]
}

type MethodHandler = (request: Uint8Array) => Uint8Array

/** Returns the handlers by gRPC method path. Get throws if the pod is not on the node. */
export function podDevicesMethods(options: PodDevicesOptions): ReadonlyMap<string, MethodHandler> {
  const { active, find, allocatable } = options
  const list: MethodHandler = () => written((writer) => active().forEach((pod) => writePod(writer, pod, options)))
  return new Map<string, MethodHandler>([
    ['/v1.PodResourcesLister/List', list],
    // The v1alpha1 messages are a subset of the v1 messages.
    ['/v1alpha1.PodResourcesLister/List', list],
    ['/v1.PodResourcesLister/GetAllocatableResources', () => written((writer) => writeDevices(writer, 1, allocatable()))],
    [
      '/v1.PodResourcesLister/Get',
      (request) => {
        const { name, namespace } = readPodName(request)
        const pod = find(namespace, name)
        if (!pod) throw new Error(`pod ${name} in namespace ${namespace} not found`)
        return written((writer) => writePod(writer, pod, options))
      },
    ],
  ])
}

function written(write: (writer: ProtoWriter) => void): Uint8Array {
  const writer = new ProtoWriter()
  write(writer)
  return writer.finish()
}

function writeText(writer: ProtoWriter, field: number, text: string): void {
  if (text === '') return
  writer.tag(field, wire.bytes)
  writer.string(text)
}

function writeMessage(writer: ProtoWriter, field: number, write: () => void): void {
  writer.tag(field, wire.bytes)
  writer.message(write)
}

/** Encodes PodResources as field 1. Init containers are included only if they are sidecars. */
function writePod(writer: ProtoWriter, pod: Pod, { devicesOf, claimedBy }: PodDevicesOptions): void {
  const { metadata, spec } = pod
  const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always')
  writeMessage(writer, 1, () => {
    writeText(writer, 1, metadata.name ?? '')
    writeText(writer, 2, metadata.namespace ?? '')
    for (const { name } of [...sidecars, ...(spec?.containers ?? [])])
      writeMessage(writer, 3, () => {
        writeText(writer, 1, name)
        writeDevices(writer, 2, devicesOf(metadata.uid ?? '', name))
        for (const claimed of claimedBy(pod, name)) writeMessage(writer, 5, () => writeClaim(writer, metadata.namespace ?? '', claimed))
      })
  })
}

/** Encodes a DynamicResource. */
function writeClaim(writer: ProtoWriter, namespace: string, { claim, devices }: ClaimedDevices): void {
  writeText(writer, 2, claim)
  writeText(writer, 3, namespace)
  for (const { driver, pool, device, cdi } of devices)
    writeMessage(writer, 4, () => {
      for (const name of cdi) writeMessage(writer, 1, () => writeText(writer, 1, name))
      writeText(writer, 2, driver)
      writeText(writer, 3, pool)
      writeText(writer, 4, device)
    })
}

/** Encodes one ContainerDevices message per device, as upstream does. */
function writeDevices(writer: ProtoWriter, field: number, devices: readonly ResourceDevices[]): void {
  for (const { resource, ids } of devices)
    for (const id of ids)
      writeMessage(writer, field, () => {
        writeText(writer, 1, resource)
        writeText(writer, 2, id)
      })
}

/** Decodes a GetPodResourcesRequest. */
function readPodName(bytes: Uint8Array): { name: string; namespace: string } {
  const reader = new ProtoReader(bytes)
  let [name, namespace] = ['', '']
  while (!reader.done) {
    const { field, type } = reader.tag()
    if (field === 1) name = reader.string()
    else if (field === 2) namespace = reader.string()
    else reader.skip(type)
  }
  return { name, namespace }
}
