/** Describes the alpha types of the scheduling group that a Job refers to. */
import type { Descriptions } from './description.js'

export const podGroups = (): Descriptions => ({
  TopologyConstraint: ['Keeps a group of pods in one topology domain.', { key: 'Node label whose values are the domains.' }],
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
