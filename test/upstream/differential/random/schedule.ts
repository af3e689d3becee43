/** Runs sequences concurrently, because most of their time is spent waiting. Sequences that could affect each other never overlap. */
import type { Resource } from './resources.js'

const concurrency = 6

/** Maps a resource to the one whose responses its objects affect, such as a default PriorityClass that is given to new pods. */
const affected: Readonly<Record<string, string>> = {
  bindings: 'pods',
  priorityclasses: 'pods',
  storageclasses: 'persistentvolumeclaims',
  ingressclasses: 'ingresses',
  ipaddresses: 'services',
  servicecidrs: 'services',
  clusterrolebindings: 'selfsubjectrulesreviews',
  subjectaccessreviews: 'selfsubjectrulesreviews',
  localsubjectaccessreviews: 'selfsubjectrulesreviews',
}

export interface Task {
  readonly resource: Resource
  run(): Promise<void>
}

export async function runAll(tasks: Iterable<Task>): Promise<void> {
  const lastByLane = new Map<string, Promise<void>>()
  const iterator = tasks[Symbol.iterator]()
  async function work(): Promise<void> {
    for (let next = iterator.next(); !next.done; next = iterator.next()) {
      const { resource, run } = next.value
      const lane = affected[resource.plural] ?? resource.plural
      const done = (lastByLane.get(lane) ?? Promise.resolve()).then(run)
      lastByLane.set(lane, done)
      await done
    }
  }
  await Promise.all(Array.from({ length: concurrency }, work))
}
