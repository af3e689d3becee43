/** Validates APIServices (apiregistration.k8s.io/v1). */
import type { APIService, APIServiceSpec } from '../../types/apiregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel1035, mustBePort, mustBeSubdomain } from '../names.js'

const groupPriorityMax = 20_000
const versionPriorityMax = 1000
const statuses = new Set(['False', 'True', 'Unknown'])

function serviceFaults(faults: FieldErrors, { metadata, spec }: APIService): void {
  const { group = '', version = '', groupPriorityMinimum = 0, versionPriority = 0 } = spec ?? ({} as APIServiceSpec)
  if (metadata.name && metadata.name !== `${version}.${group}`)
    faults.invalid('metadata.name', metadata.name, `must be \`spec.version+"."+spec.group\`: "${version}.${group}"`)
  if (group) mustBeSubdomain(faults, 'spec.group', group)
  else if (version !== 'v1') faults.required('spec.group', 'only v1 may have an empty group')
  mustBeLabel1035(faults, 'spec.version', version)
  if (groupPriorityMinimum <= 0 || groupPriorityMinimum > groupPriorityMax)
    faults.invalid('spec.groupPriorityMinimum', groupPriorityMinimum, `must be positive and less than ${groupPriorityMax}`)
  if (versionPriority <= 0 || versionPriority > versionPriorityMax)
    faults.invalid('spec.versionPriority', versionPriority, `must be positive and less than ${versionPriorityMax}`)
  if (spec) connectionFaults(faults, spec)
}

function connectionFaults(faults: FieldErrors, { service, caBundle, insecureSkipTLSVerify }: APIServiceSpec): void {
  if (!service) {
    if (caBundle) faults.invalid('spec.caBundle', '<omitted>', 'local APIServices may not have a caBundle')
    if (insecureSkipTLSVerify)
      faults.invalid('spec.insecureSkipTLSVerify', insecureSkipTLSVerify, 'local APIServices may not have insecureSkipTLSVerify')
    return
  }
  faults.text('spec.service.namespace', service.namespace)
  faults.text('spec.service.name', service.name)
  mustBePort(faults, 'spec.service.port', service.port ?? 0)
  if (insecureSkipTLSVerify && caBundle)
    faults.invalid('spec.insecureSkipTLSVerify', insecureSkipTLSVerify, 'may not be true if caBundle is present')
}

export const apiServiceRules: KindRules<APIService> = {
  create: serviceFaults,
  update: (faults, service) => serviceFaults(faults, service),
  status(faults, { status }) {
    for (const [i, condition] of (status?.conditions ?? []).entries())
      if (!statuses.has(condition.status)) faults.notSupported(`status.conditions[${i}].status`, condition.status, statuses)
  },
}
