/** Reviews the settings that connect a kubelet to its node, which Quorate sets itself. */
import { changesResult, type Impact } from '../../../component-base/ignored/ignored-settings.js'
import { onlySetup, onPrograms } from './impacts.js'
import type { Review } from './review.js'

/** Any other socket belongs to another container runtime, or to none. */
export function runtimeSocketImpact(value: unknown): Impact {
  return /^(unix:\/\/)?(\/var)?\/run\/containerd\/containerd\.sock$/.test(String(value)) ? onlySetup : changesResult
}

/** Returns the impact of a field of the KubeletConfiguration, or undefined if the field is not one of these settings. */
export function plumbingImpact(field: string, value: unknown, review: Review): Impact | undefined {
  switch (field) {
    case 'containerRuntimeEndpoint':
      return runtimeSocketImpact(value)
    case 'cgroupDriver':
      return value === 'systemd' || value === 'cgroupfs' ? onlySetup : changesResult
    case 'cgroupRoot':
      return typeof value === 'string' ? onlySetup : changesResult
    // Pods in the node's network, such as node-problem-detector, call this endpoint.
    case 'healthzBindAddress':
      return value === '127.0.0.1' ? onlySetup : onPrograms(review)
    case 'healthzPort':
      return String(value) === '10248' ? onlySetup : onPrograms(review)
    default:
      return undefined
  }
}
