import type { Job } from '../../../api/types/batch-v1.js'
import type { Strategy } from '../strategy.js'

/** Unless manualSelector is true, generates a selector that matches only this Job's pods. */
export const jobStrategy: Strategy<Job> = {
  resource: { group: 'batch', resource: 'jobs' },
  defaultDeletionPolicy: 'Orphan',
  deletionWarning:
    'child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning',
  prepareForCreate(job, { random }) {
    const takesLabels = job.metadata.labels !== undefined && job.metadata.labels === job.spec?.template?.metadata?.labels
    if (job.spec && job.spec.manualSelector !== true) writeSelector(job, (job.metadata.uid ??= random.uuid()))
    // If the Job's labels were defaulted from the template, they also get the generated labels.
    if (takesLabels) job.metadata.labels = { ...job.spec?.template?.metadata?.labels }
  },
  isDefaultedTwice: true,
  selectableFields: {
    'status.successful': (job) => String(job.status?.succeeded ?? 0),
  },
}

function writeSelector(job: Job, uid: string): void {
  const spec = job.spec
  // Validation rejects a custom selector unless manualSelector is true.
  if (!spec?.template) return
  const template = spec.template
  const { name = '' } = job.metadata
  const generated = {
    'batch.kubernetes.io/controller-uid': uid,
    'batch.kubernetes.io/job-name': name,
    'controller-uid': uid,
    'job-name': name,
  }
  // Keep conflicting labels from the client, so that validation rejects them.
  const given = template.metadata?.labels
  const labels = { ...generated, ...given }
  template.metadata = { ...template.metadata, labels }
  if (given && job.metadata.labels === given) job.metadata.labels = { ...labels }
  spec.selector = {
    ...spec.selector,
    matchLabels: { 'batch.kubernetes.io/controller-uid': uid, ...spec.selector?.matchLabels },
  }
}
