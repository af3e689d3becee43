/** Describes the settings with which a Job or Deployment schedules its pods as a group. */
import type { Descriptions } from './description.js'

/** The fields that the scheduling configurations of Jobs and Deployments share. */
export const groupScheduling = {
  schedulingPolicy: 'Whether the pods are scheduled one by one or together.',
  schedulingConstraints: 'Constraints on where the group can run.',
  disruptionMode: 'Whether the pods are preempted one by one or together.',
  resourceClaims: 'ResourceClaims that the pods of the group share.',
}

export const podGroups = (): Descriptions => ({
  WorkloadTopologyConstraint: ['Keeps a group of pods in one topology domain.', { key: 'Node label whose values are the domains.' }],
  WorkloadPodGroupAllDisruptionMode: ['Preempts all pods of a group together.'],
  WorkloadPodGroupSingleDisruptionMode: ['Preempts the pods of a group one by one.'],
  WorkloadPodGroupBasicSchedulingPolicy: ['Schedules the pods of a group one by one.'],
  WorkloadPodGroupDisruptionMode: [
    'How the pods of a group are preempted. Set one field.',
    { all: 'Preempt the pods together.', single: 'Preempt the pods one by one.' },
  ],
  WorkloadPodGroupGangSchedulingPolicy: [
    'Schedules the pods of a group together.',
    { minCount: 'Number of pods that must fit before any is scheduled.' },
  ],
  WorkloadPodGroupResourceClaim: [
    'A ResourceClaim that the pods of a group share.',
    {
      name: 'Name by which the pods refer to the claim.',
      resourceClaimName: 'Name of an existing ResourceClaim.',
      resourceClaimTemplateName: 'Name of the ResourceClaimTemplate to create the claim from.',
    },
  ],
  WorkloadPodGroupSchedulingConstraints: [
    'Constraints on where a group of pods can run.',
    { topology: 'Topology domains that the pods must share.' },
  ],
  WorkloadPodGroupSchedulingPolicy: [
    'How the pods of a group are scheduled. Set one field.',
    { basic: 'Schedule the pods one by one.', gang: 'Schedule the pods together.' },
  ],
})
