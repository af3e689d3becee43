/** Finds the container of the log under a `kubectl logs` command. */
import { keyOf } from '../../../api/object.js'
import { controllerOf } from '../../../api/owner.js'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { previousLogKey } from '../../../copy/read/logs.js'
import { statusOf } from '../../objects/workloads.js'
import { placeholders } from './objects/printed-object.js'
import type { Command } from './text/command.js'

export interface LogOwner {
  /** The key of the log in `SavedLogs`. */
  readonly key: string
  /** It is true if the container is in a back-off after a crash, so that a check reports its log. */
  readonly isCrashing: boolean
}

/** kubectl prints these in place of a log. */
export const isKubectlError = (text: string): boolean =>
  /^(?:Defaulted container .*\n)?(?:Error from server|error: (?:a container name|expected|You must))/.test(text)

export function ownerOfLog(command: Command, pods: readonly Pod[]): LogOwner | undefined {
  const pod = pods.find((each) => isTarget(command, each))
  const all = initAndRegularContainers(pod?.spec)
  const [first] = pod?.spec?.containers ?? []
  const container =
    all.find(({ name }) => name === command.container) ?? (!command.container || first?.name === placeholders.container ? first : undefined)
  if (!pod || !container) return undefined
  const key = `${keyOf(pod)}/${container.name}`
  const isCrashing = statusOf(pod, container.name)?.state?.waiting?.reason === 'CrashLoopBackOff'
  return { key: command.isPrevious ? previousLogKey(key) : key, isCrashing }
}

function isTarget({ kind, name, namespace }: Command, pod: Pod): boolean {
  const { metadata } = pod
  if (name === undefined || (namespace && ![namespace, placeholders.namespace].includes(metadata.namespace ?? ''))) return false
  if (kind === 'Pod') return metadata.name === name
  const owner = controllerOf(pod)
  if (kind === 'Deployment') return owner?.kind === 'ReplicaSet' && owner.name.replace(/-[^-]+$/, '') === name
  return owner !== undefined && owner.kind === kind && owner.name === name
}
