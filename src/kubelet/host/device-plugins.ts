/**
 * Serves the socket on which device plugins register (device-plugins/kubelet.sock) and the pod resources API
 * (pod-resources/kubelet.sock).
 */
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { messageOf } from '../../base/errors.js'
import { writeFileAtomically } from '../../base/node/files.js'
import { GrpcClient } from '../../base/node/grpc/client.js'
import { DeviceManager } from '../devices/device-manager.js'
import { DevicePlugin } from '../devices/plugin.js'
import { podDevicesMethods, type PodDevicesOptions } from '../devices/pod-devices.js'
import type { GrpcServer } from '../../base/node/grpc/listen.js'
import { serveUnary } from '../../base/node/grpc/server.js'
import type { HostedDeps } from '../../client/hosted.js'

const checkpoint = 'kubelet_internal_checkpoint'
const nothing = new Uint8Array()

export interface DevicePlugins {
  readonly manager: DeviceManager
  /** Opens the sockets. After a kubelet restart, plugins notice the new socket and register again. */
  start(pods: Pick<PodDevicesOptions, 'active' | 'find' | 'claimedBy'>): Promise<void>
  stop(): Promise<void>
}

export function openDevicePlugins(rootDir: string, { clock, logger }: HostedDeps, onChange: () => void): DevicePlugins {
  const directory = join(rootDir, 'device-plugins')
  const file = join(directory, checkpoint)
  const manager = new DeviceManager({
    clock,
    logger,
    onChange,
    connect: (endpoint) => new DevicePlugin(new GrpcClient({ clock, socketPath: resolve(directory, endpoint) })),
    load: () => textOf(file),
    save: (text) => writeFileAtomically(file, text),
  })
  const servers: GrpcServer[] = []
  return {
    manager,
    async start(pods) {
      mkdirSync(directory, { recursive: true, mode: 0o750 })
      // Deleting the old sockets signals to the plugins that the kubelet has restarted.
      for (const entry of readdirSync(directory, { withFileTypes: true }))
        if (entry.isSocket()) rmSync(join(directory, entry.name), { force: true })
      const register = (request: Uint8Array) => {
        try {
          manager.register(request)
        } catch (error) {
          logger.error('Failed to register a device plugin', { error: messageOf(error) })
          throw error
        }
        return nothing
      }
      const registration = new Map([['/v1beta1.Registration/Register', register]])
      servers.push(await serveUnary(registration, join(directory, 'kubelet.sock')))
      const answers = podDevicesMethods({
        ...pods,
        devicesOf: (uid, container) => manager.devicesOf(uid, container),
        allocatable: () => manager.allocatable(),
      })
      servers.push(await serveUnary(answers, join(rootDir, 'pod-resources/kubelet.sock')))
    },
    async stop() {
      manager.stop()
      await Promise.all(servers.map((server) => server.close()))
    },
  }
}

function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return undefined
  }
}
