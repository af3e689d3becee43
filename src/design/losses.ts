/** Describes the effect of each failure and its remedy. See docs/hosts/etcd.md for details. */
import { quorumOf } from '../base/quorum.js'
import { zoneName } from './placement.js'
import { survivesAnyZone, type Topology } from './topology.js'
import { counted } from '../base/counted.js'

export interface Loss {
  readonly lost: string
  readonly effect: string
  readonly remedy: string
}

const workerLoss: Loss = {
  lost: 'a worker',
  effect: 'its pods are recreated elsewhere after about 5 minutes',
  remedy: 'Run "kubectl delete node NAME" and join a new worker.',
}
const memberLoss: Loss = {
  lost: 'an etcd member',
  effect: 'the other members keep serving',
  remedy: 'Run "quorate etcd member remove NAME", then create a new member with "quorate etcd create".',
}
const totalLoss: Loss = {
  lost: 'the whole cluster',
  effect: 'changes since the last snapshot are lost',
  remedy: 'Run "quorate etcd snapshot save FILE" daily and store the file elsewhere.',
}

export function lossesOf(topology: Topology, { workers, zones }: { workers: number; zones: number }): Loss[] {
  const { members, kind } = topology.etcd
  // A single stacked node loses the API server and etcd together.
  const isOneMachine = kind === 'stacked' && members === 1
  return [
    isOneMachine ? machineLoss : controlPlaneLoss(topology),
    ...(kind === 'external' && members > 1 ? [memberLoss] : []),
    ...(workers > 0 ? [workerLoss] : []),
    ...(zones > 1 && members > 1 ? [zoneLoss(topology, zones)] : []),
    ...(isOneMachine ? [] : [quorumLoss(members)]),
    totalLoss,
  ]
}

const machineLoss: Loss = {
  lost: 'cp-1',
  effect: 'the API is down; pods keep running but are not replaced',
  remedy: 'Restart it, or replace it: run "quorate init" on a new host, then "quorate etcd snapshot restore FILE --force".',
}

function controlPlaneLoss({ controlPlanes, etcd }: Topology): Loss {
  if (controlPlanes === 1)
    return {
      lost: 'cp-1',
      effect: machineLoss.effect,
      remedy: 'Restart it, or replace it: restore /etc/kubernetes/pki on a new host and run "quorate init".',
    }
  const forget = etcd.kind === 'stacked' ? 'quorate etcd member remove NAME --delete-node' : 'kubectl delete node NAME'
  return {
    lost: 'a control plane node',
    effect: 'the others take over after a few seconds',
    remedy: `Restart it, or run "${forget}" and join a new node.`,
  }
}

function zoneLoss(topology: Topology, zones: number): Loss {
  if (survivesAnyZone(topology, zones))
    return {
      lost: 'a zone',
      effect: 'the API stays up; pods move if there is capacity',
      remedy: 'Restart its hosts. They catch up automatically.',
    }
  return { ...quorumLoss(topology.etcd.members), lost: zoneName(0) }
}

function quorumLoss(members: number): Loss {
  return {
    lost: counted(members - quorumOf(members) + 1, 'etcd member'),
    effect: 'quorum is lost and writes fail; pods keep running',
    remedy: 'Restart a member (see "quorate etcd status"). If none starts, run "quorate etcd snapshot restore FILE".',
  }
}
