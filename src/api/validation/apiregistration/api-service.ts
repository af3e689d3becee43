/** Validates APIServices (apiregistration.k8s.io/v1). */
import type { APIService, APIServiceSpec } from '../../types/apiregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel1035, mustBePort, mustBeSubdomain } from '../names.js'

const groupPriorityMax = 20_000
const versionPriorityMax = 1000
const statuses = new Set(['False', 'True', 'Unknown'])

function validateService(errors: FieldErrors, { metadata, spec }: APIService, old?: APIService): void {
  const { group = '', version = '', groupPriorityMinimum = 0, versionPriority = 0 } = spec ?? ({} as APIServiceSpec)
  // An APIService that an earlier release stored may keep its generateName.
  const hasNewPrefix = metadata.generateName !== old?.metadata.generateName
  for (const field of hasNewPrefix ? (['generateName', 'name'] as const) : (['name'] as const))
    if (metadata[field] && metadata[field] !== `${version}.${group}`)
      errors.invalid(`metadata.${field}`, metadata[field], `must be \`spec.version+"."+spec.group\`: "${version}.${group}"`)
  if (group) mustBeSubdomain(errors, 'spec.group', group)
  else if (version !== 'v1') errors.required('spec.group', 'only v1 may have an empty group')
  mustBeLabel1035(errors, 'spec.version', version)
  if (groupPriorityMinimum <= 0 || groupPriorityMinimum > groupPriorityMax)
    errors.invalid('spec.groupPriorityMinimum', groupPriorityMinimum, `must be positive and less than ${groupPriorityMax}`)
  if (versionPriority <= 0 || versionPriority > versionPriorityMax)
    errors.invalid('spec.versionPriority', versionPriority, `must be positive and less than ${versionPriorityMax}`)
  if (spec) validateConnection(errors, spec)
}

function validateConnection(errors: FieldErrors, { service, caBundle, insecureSkipTLSVerify }: APIServiceSpec): void {
  if (!service) {
    if (caBundle) errors.invalid('spec.caBundle', '<omitted>', 'local APIServices may not have a caBundle')
    if (insecureSkipTLSVerify)
      errors.invalid('spec.insecureSkipTLSVerify', insecureSkipTLSVerify, 'local APIServices may not have insecureSkipTLSVerify')
    return
  }
  errors.text('spec.service.namespace', service.namespace)
  errors.text('spec.service.name', service.name)
  mustBePort(errors, 'spec.service.port', service.port ?? 0)
  if (insecureSkipTLSVerify && caBundle)
    errors.invalid('spec.insecureSkipTLSVerify', insecureSkipTLSVerify, 'may not be true if caBundle is present')
}

export const apiServiceRules: KindRules<APIService> = {
  create: (errors, service) => validateService(errors, service),
  update: validateService,
  status(errors, { status }) {
    for (const [i, condition] of (status?.conditions ?? []).entries())
      if (!statuses.has(condition.status)) errors.notSupported(`status.conditions[${i}].status`, condition.status, statuses)
  },
}
