/** The phases of `join`, in kubeadm's order. They add a worker, or a control plane node if `controlPlane` is set. */
import { timersPhase } from '../../timers/phase.js'
import type { Phase } from '../phase.js'
import type { JoinContext } from './context.js'
import { controlPlaneJoinPhase, etcdJoinPhase, joinWaitControlPlanePhase, prepareControlPlanePhase } from './control-plane.js'
import { spreadDnsPhase } from './spread-dns.js'
import { joinKubeletStartPhase, joinPreflightPhase, kubeletWaitBootstrapPhase } from './worker.js'
import { compactAddonsPhase } from './compact.js'

export const joinPhases: readonly Phase<JoinContext>[] = [
  joinPreflightPhase,
  prepareControlPlanePhase,
  joinKubeletStartPhase,
  etcdJoinPhase,
  kubeletWaitBootstrapPhase,
  compactAddonsPhase,
  controlPlaneJoinPhase,
  joinWaitControlPlanePhase,
  spreadDnsPhase,
  { ...timersPhase<JoinContext>((context) => context.configuration()), when: ({ join }) => join.controlPlane !== undefined },
]
