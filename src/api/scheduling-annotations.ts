/** The annotations that delegate the scheduling of a workload's pods to a Workload object. */

/** The annotations that name the Workload and its pod group template. They are set together. */
export const delegationAnnotations: readonly string[] = ['scheduling.k8s.io/workload-name', 'scheduling.k8s.io/group-template-name']

/** The delegation annotations, and the annotation that names the parent CompositePodGroup. */
export const schedulingAnnotations: readonly string[] = [...delegationAnnotations, 'scheduling.k8s.io/parent-compositepodgroup']
