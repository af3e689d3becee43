/**
 * `quorate init` sets up a host as the first control plane node of a cluster. The phases before `kubelet-start` check the host and write
 * certificates, kubeconfigs and static Pod manifests. The kubelet then starts the control plane, and the remaining phases configure the
 * cluster through its API.
 */
import { timersPhase } from '../../timers/phase.js'
import type { Phase } from '../phase.js'
import { addonPhase, showJoinCommandPhase } from './addon.js'
import { certsPhase } from './certs.js'
import { bootstrapTokenPhase, markControlPlanePhase } from './cluster.js'
import type { InitContext } from './context.js'
import { controlPlanePhase, etcdPhase } from './control-plane.js'
import { endpointPhase } from './endpoint.js'
import { kubeconfigPhase } from './kubeconfig.js'
import { kubeletStartPhase, waitControlPlanePhase } from './kubelet.js'
import { kubeletFinalizePhase } from './kubelet-finalize.js'
import { preflightPhase } from './preflight.js'
import { uploadCertsPhase, uploadConfigPhase } from './upload.js'

/** The phases of `init`, in kubeadm's order. Quorate adds `timers`, and `endpoint` for the virtual IP and the node-local load balancer. */
export const initPhases: readonly Phase<InitContext>[] = [
  preflightPhase,
  certsPhase,
  kubeconfigPhase,
  etcdPhase,
  controlPlanePhase,
  endpointPhase,
  kubeletStartPhase,
  waitControlPlanePhase,
  uploadConfigPhase,
  uploadCertsPhase,
  markControlPlanePhase,
  bootstrapTokenPhase,
  kubeletFinalizePhase,
  addonPhase,
  timersPhase(({ cluster }) => cluster),
  showJoinCommandPhase,
]
