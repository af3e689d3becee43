/** Keeps the tasks of an exam in one cluster. Each has its own record, and only the current one may disrupt the cluster. */
import type { Drill } from '../drill.js'
import { disruptionOf } from '../fit.js'
import { nodeAccessOf, withNodeAccess } from '../node-access.js'
import { nodeNamesOf, withNodeNames } from '../node-names.js'
import { contextOf, drillNamed, type DrillSession, endDrill } from '../session.js'
import { suspendScheduling } from './scheduling.js'

/** Returns the task with the cluster's own node names, and the way to reach its nodes. */
export function taskNamed({ cluster }: DrillSession, id: string): Drill {
  const drill = withNodeNames(drillNamed(id), nodeNamesOf(cluster))
  return withNodeAccess(drill, nodeAccessOf(drill, cluster))
}

/** Returns the session in which this task is the running drill. */
export function taskSession(session: DrillSession, id: string): DrillSession {
  return { ...session, record: session.record.ofTask(id) }
}

/** Frees the cluster for other tasks, and keeps as much of this task as that allows. It is safe to repeat. */
export async function setAside(session: DrillSession, id: string): Promise<void> {
  const own = taskSession(session, id)
  if (!own.record.running()) return
  const drill = drillNamed(id)
  if (disruptionOf(drill) === 'components') await endDrill(own)
  else if (disruptionOf(drill) === 'scheduling') await suspendScheduling(contextOf(own, drill), drill)
}

/** Cleans up a task if it is set up, even in part. */
export async function removeTask(session: DrillSession, id: string): Promise<void> {
  const own = taskSession(session, id)
  if (own.record.running()) await endDrill(own)
}
