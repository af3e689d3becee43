/** The operations that a kubelet offers on its node's control socket. They work without an API server. */
import type { Pod } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import type { ControlRequest } from '../../base/node/control-socket.js'

export interface KubeletControl {
  /** Crashes one static pod component, as SIGKILL would. Returns false if it is not running. */
  crashComponent(name: string): boolean
  /** Returns the error of each invalid manifest file. */
  manifestErrors(): ReadonlyMap<string, string>
  /** The static pods of the node with their status as the kubelet knows it, whether or not an API server does. */
  staticPods(): readonly Pod[]
}

/** Handles a request on the control socket. */
export function handleControlRequest(kubelet: KubeletControl, { op, component }: ControlRequest): unknown {
  switch (op) {
    case 'pods':
      return kubelet.staticPods()
    case 'faults':
      return Object.fromEntries(kubelet.manifestErrors())
    case 'kill':
      if (!kubelet.crashComponent(String(component))) throw new QuorateError('NotRunning', `${String(component)} is not running`)
      return undefined
    default:
      throw new QuorateError('BadRequest', `unknown operation ${op}`)
  }
}
