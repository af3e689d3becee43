/** Runs drills in an in-process cluster on a virtual clock, so that tests do not wait. */
import type { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { checks } from '../../doctor/checks/checks.js'
import { type Patient, startPatient } from '../../doctor/testdata/patient.js'
import { capabilitiesOf } from '../../local/capabilities.js'
import type { LocalCluster } from '../../local/cluster.js'
import type { DrillContext, Drill } from '../drill.js'
import { createNamespace, removeNamespace } from '../namespace.js'
import { namespaceOf } from '../session.js'

export interface Rehearsal {
  readonly clock: VirtualClock
  readonly kubeconfig: string | undefined
  contextOf(drill: Drill): DrillContext
  /** Advances the clock until `work` settles. */
  during<T>(work: Promise<T>): Promise<T>
  begin(drill: Drill): Promise<DrillContext>
  /** Undoes all changes of the drill. */
  end(drill: Drill, context: DrillContext): Promise<void>
  /** The causes that the doctor names for the drill's namespace. */
  causes(drill: Drill): Promise<readonly string[]>
  stop(): Promise<void>
}

const unsupported = () => {
  throw new Error('this drill is one of the API alone')
}
const apiOnly: Partial<LocalCluster> = {
  name: 'practice',
  capabilities: capabilitiesOf.sim,
  state: {} as LocalCluster['state'],
  store: { kind: 'embedded' } as LocalCluster['store'],
  nodes: [],
  controlPlanes: [], workers: ['node-1', 'node-2'], processes: [],
  node: unsupported, isOn: async () => true, kill: unsupported, start: unsupported, status: unsupported,
}

/** With `serve`, programs such as kubectl can connect. */
export async function startRehearsal(options: { readonly serve?: boolean } = {}): Promise<Rehearsal> {
  const patient: Patient = await startPatient(options)
  const { client, clock } = patient
  const during = async <T>(work: Promise<T>): Promise<T> => {
    let isOver = false
    const over = work.finally(() => {
      isOver = true
    })
    over.catch(() => undefined)
    while (!isOver) await clock.advance(100)
    return over
  }
  const contextOf = (drill: Drill): DrillContext => {
    const notes = new Map<string, string>()
    const kept = { get: (key: string) => notes.get(key), set: (key: string, value: string) => void notes.set(key, value) }
    return { client, clock, cluster: apiOnly as LocalCluster, namespace: namespaceOf(drill), notes: kept }
  }
  return {
    kubeconfig: patient.served?.kubeconfig,
    clock, contextOf, during, stop: () => patient.stop(),
    begin: async (drill) => {
      const its = contextOf(drill)
      await during(createNamespace(its).then(() => drill.inject(its)))
      return its
    },
    end: (drill, its) => during(Promise.resolve(drill.undo?.(its)).then(() => removeNamespace(its))),
    causes: async (drill) => (await patient.diagnosis(checks, namespaceOf(drill))).causes.map(({ cause }) => cause),
  }
}

/** Returns the cluster-scoped state that a drill must restore. Events are left out, because they expire. */
export async function clusterScopedState({ client }: DrillContext) {
  const kinds = ['nodes', 'namespaces', 'persistentVolumes', 'storageClasses', 'validatingWebhookConfigurations', 'clusterRoles',
    'clusterRoleBindings', 'priorityClasses', 'ingressClasses', 'customResourceDefinitions', 'certificateSigningRequests'] as const
  const lists = await Promise.all(kinds.map((kind) => client.resource(resources[kind]).list()))
  return lists.flatMap(({ items }) =>
    items.map((item) => {
      const { spec } = item as { spec?: { taints?: unknown[]; unschedulable?: boolean } }
      return [item.metadata.name, item.metadata.labels, item.metadata.annotations, spec?.unschedulable ?? false, spec?.taints ?? []]
    }),
  )
}
