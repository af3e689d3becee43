/** Lists the pod templates of all workloads, including those that currently have no pods. */
import type { KubeObject } from '../../../api/object.js'
import type { DeploymentSpec } from '../../../api/types/apps-v1.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { LabelSelector } from '../../../api/types/meta-v1.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf } from '../../objects/subject.js'

export interface Template {
  readonly workload: Subject
  /** A pod built from the template. */
  readonly pod: Pod
  /** The workload's pod selector. */
  readonly selector: LabelSelector | undefined
  readonly replicas: number | undefined
}

type WorkloadSpec = Pick<Partial<DeploymentSpec>, 'selector' | 'template' | 'replicas'>

/** Returns the templates of the known kinds. */
export function templatesOf({ known }: Snapshot): readonly Template[] {
  const { deployments, statefulSets, daemonSets, replicaSets = [], jobs, cronJobs = [], replicationControllers = [] } = known
  // Skip the ReplicaSets of a Deployment, because it retains those with outdated templates.
  const bareSets = replicaSets.filter(({ metadata }) => !metadata.ownerReferences?.some(({ kind }) => kind === 'Deployment'))
  const lists = { Deployment: deployments, StatefulSet: statefulSets, DaemonSet: daemonSets, ReplicaSet: bareSets, Job: jobs }
  return [
    ...Object.entries(lists).flatMap(([kind, list = []]) => list.map((each) => templateOf(kind, each, each.spec))),
    ...cronJobs.map((each) => templateOf('CronJob', each, each.spec?.jobTemplate.spec)),
    ...replicationControllers.map((each) =>
      templateOf('ReplicationController', each, { ...each.spec, selector: { matchLabels: each.spec?.selector ?? {} } }),
    ),
  ]
}

function templateOf(kind: string, { metadata }: KubeObject, spec: WorkloadSpec = {}): Template {
  return { workload: subjectOf(kind, { metadata }), pod: templatePod({ metadata, spec }), selector: spec.selector, replicas: spec.replicas }
}

/** Returns a pod built from the template of a workload. */
export function templatePod({ metadata, spec }: KubeObject & { readonly spec?: WorkloadSpec }): Pod {
  return { ...spec?.template, metadata: { ...spec?.template?.metadata, namespace: metadata.namespace } }
}
