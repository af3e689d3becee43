/** Parses a PodSecurityConfiguration, which holds the exemptions and the defaults for unlabeled namespaces. */
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import type { ConfigKind } from '../../config-file/config-file.js'
import { list, object, optional, text, type ValueOf } from '../../config-file/shape.js'

const shape = object({
  defaults: object({
    enforce: optional(text),
    'enforce-version': optional(text),
    audit: optional(text),
    'audit-version': optional(text),
    warn: optional(text),
    'warn-version': optional(text),
  }),
  exemptions: object({ usernames: list(text), namespaces: list(text), runtimeClasses: list(text) }),
})

export type PodSecurityConfiguration = ValueOf<typeof shape>

const levels = new Set(['privileged', 'baseline', 'restricted'])

export const podSecurityKind: ConfigKind<PodSecurityConfiguration> = {
  apiVersions: ['pod-security.admission.config.k8s.io/v1', 'pod-security.admission.config.k8s.io/v1beta1'],
  kind: 'PodSecurityConfiguration',
  read: shape,
  validate({ defaults, exemptions }, errors) {
    for (const [name, value] of Object.entries(defaults)) {
      if (value === undefined) continue
      if (!name.endsWith('-version')) errors.word(`defaults.${name}`, value, levels)
      else if (!/^(latest|v1\.(0|[1-9]\d*))$/.test(value)) errors.invalid(`defaults.${name}`, value, 'must be "latest" or "v1.x"')
    }
    for (const [name, values] of Object.entries(exemptions)) validateEntry(errors, `exemptions.${name}`, values)
  },
}

function validateEntry(errors: FieldErrors, path: string, values: readonly string[]): void {
  for (const [index, value] of values.entries()) {
    if (value === '') errors.required(`${path}[${index}]`)
    else if (values.indexOf(value) !== index) errors.duplicate(`${path}[${index}]`, value)
  }
}
