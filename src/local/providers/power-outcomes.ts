/** The sentences and errors with which both providers report `kill`, `stop`, `start`, `pause` and `resume`. */
import { QuorateError } from '../../base/errors.js'
import { commandOn } from '../context.js'

export function killed(cluster: string, target: string): string {
  return `Killed ${target}. Run \`${commandOn(cluster, `start ${target}`)}\` to start it again.`
}

export function killedPod(component: string, node: string): string {
  return `Killed ${component}/${node}. The kubelet on ${node} will restart it.`
}

export function paused(cluster: string, target: string): string {
  return `Paused ${target}. Run \`${commandOn(cluster, `resume ${target}`)}\` to resume it.`
}

export function resumedByStart(target: string): string {
  return `Resumed ${target}, which was paused.`
}

export function notRunning(cluster: string, target: string): QuorateError {
  return new QuorateError('NotRunning', `${target} is not running`, {
    remedy: `Start it with \`${commandOn(cluster, `start ${target}`)}\`.`,
  })
}
