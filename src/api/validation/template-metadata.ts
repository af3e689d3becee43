import type { ObjectMeta } from '../types/meta-v1.js'
import type { FieldErrors } from './field-errors.js'
import { mustBeAnnotations, mustBeLabels } from './names.js'

const copied = new Set(['annotations', 'labels'])

/** The metadata of a claim template may have only labels and annotations, which are copied to each claim. */
export function validateTemplateMetadata(errors: FieldErrors, path: string, metadata: ObjectMeta = {}): void {
  mustBeAnnotations(errors, `${path}.annotations`, metadata.annotations)
  mustBeLabels(errors, `${path}.labels`, metadata.labels)
  for (const [name, value] of Object.entries(metadata))
    if (!copied.has(name) && value !== undefined && value !== null && value !== '')
      // Upstream lowers only the first letter of the Go field name.
      errors.forbidden(`${path}.${name === 'uid' ? 'uID' : name}`, 'cannot be set')
}
