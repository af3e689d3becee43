import type { Check } from '../../findings/check.js'
import type { Hosts } from '../host.js'
import { clock } from './clock.js'
import { containerRuntime } from './container-runtime.js'
import { inotify } from './inotify.js'
import { kubeletConnection } from './kubelet-connection.js'
import { kubeletService } from './kubelet-service.js'
import { kubeletSettings } from './kubelet-settings.js'
import { nodeImage } from './node-image.js'
import { disk, memory } from './resources.js'

/** The checks of the kubelet, the container runtime and the resources that every node has. */
export const workerChecks: readonly Check<Hosts>[] = [
  kubeletService,
  kubeletSettings,
  kubeletConnection,
  containerRuntime,
  nodeImage,
  disk,
  memory,
  inotify,
  clock,
]
