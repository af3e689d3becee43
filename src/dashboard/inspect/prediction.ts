/** Puts the result of a loss into words. The page only draws them, so no part of it can reach another conclusion. */
import type { Leader, Reduction } from '../../availability/what-if.js'
import { counted } from '../../base/counted.js'
import type { MarginView, PredictionGroup, PredictionLine } from '../model.js'
import type { Loss } from './loss.js'

const linesMax = 5
const marginTones: Readonly<Record<MarginView['level'], PredictionLine['tone']>> = {
  tolerant: 'good',
  exhausted: 'warning',
  down: 'bad',
  unknown: 'unknown',
}

export function predictionOf({ margin, sparesControlPlane, leaders, services, budgets, pods, unknown }: Loss): PredictionGroup[] {
  const isDown = margin.level === 'down'
  const orNone = (lines: readonly PredictionLine[], needs: readonly string[], none: PredictionLine): readonly PredictionLine[] => {
    if (lines.length > 0) return lines
    return [needs.some((noun) => unknown.includes(noun)) ? { tone: 'unknown', text: 'The dashboard cannot read them.' } : none]
  }
  const noLeader: PredictionLine = isDown
    ? { tone: 'bad', text: 'No leader could be elected until the control plane is back.' }
    : good('No leader would change.')
  const ofMargin: PredictionLine = { tone: marginTones[margin.level], text: margin.sentence }
  const groups: Readonly<Record<string, readonly PredictionLine[]>> = {
    'Margin afterward': [sparesControlPlane && !isDown ? good('The control plane would not be affected.') : ofMargin],
    Leaders: orNone(leaders.map(isDown ? strandedLeaderLine : leaderLine), ['Leases'], noLeader),
    Services: orNone(services.map(serviceLine), ['EndpointSlices'], good('No Service would lose an endpoint.')),
    'Disruption budgets': orNone(budgets.map(budgetLine), ['PodDisruptionBudgets', 'pods'], good('No budget would lose a pod.')),
    Pods: podLines(pods, isDown),
  }
  return Object.entries(groups)
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => ({ title, lines: lines.slice(0, linesMax), more: Math.max(0, lines.length - linesMax) }))
}

function good(text: string): PredictionLine {
  return { tone: 'good', text }
}

function leaderLine({ name, leaseMs }: Leader): PredictionLine {
  const text = leaseMs === undefined ? 'would need an election.' : `would have no leader for about ${leaseMs / 1000} s.`
  return { tone: 'warning', name, text }
}

function strandedLeaderLine({ name }: Leader): PredictionLine {
  return { tone: 'bad', name, text: 'would have no leader until the control plane is back.' }
}

function serviceLine({ name, before, after }: Reduction): PredictionLine {
  if (after === 0) return { tone: 'bad', name, text: 'would have no endpoint left.' }
  return { tone: 'warning', name, text: `would keep ${after} of ${before} endpoints.` }
}

function budgetLine({ name, after, needed }: Reduction): PredictionLine {
  const text = `would ${after < needed ? 'be violated' : 'hold'}, with ${counted(after, 'healthy pod')} and ${needed} required.`
  return { tone: after < needed ? 'bad' : 'good', name, text }
}

function podLines({ moves, waits, lost }: Loss['pods'], isDown: boolean): PredictionLine[] {
  const lines: (PredictionLine | false)[] = [
    moves > 0 &&
      (isDown
        ? { tone: 'bad', text: `${counted(moves, 'pod')} would not be recreated until the control plane is back.` }
        : { tone: 'warning', text: `${counted(moves, 'pod')} would be recreated after eviction, if other nodes have room.` }),
    waits > 0 && { tone: 'bad', text: `${counted(waits, 'StatefulSet pod')} would wait until the node returns or is deleted.` },
    lost > 0 && { tone: 'bad', text: `${counted(lost, 'pod')} without a controller would not be recreated.` },
  ]
  return lines.filter((line) => line !== false)
}
