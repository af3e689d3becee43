/** Selects and runs the validation for a create or an update. */
import type { UnknownObject } from '../../api/object.js'
import { type FieldError, invalid } from '../../api/status.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { validateIgnoredMetadata, validateObjectMeta, validatesMetadataLast } from '../../api/validation/metadata.js'
import type { Steps } from '../../base/steps.js'
import { type ObjectStoreDeps, strategyContext, type WriteRequest } from './write-context.js'

/** Throws an Invalid error that lists every field error. `otherUid` is the UID that a patch tried to set. */
export function* assertValid(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  object: UnknownObject,
  old: UnknownObject | undefined,
  otherUid?: string,
): Steps<void> {
  const { strategy, info } = request.served.stored
  const paced = strategy.validateInSteps && request.subresource === '' ? yield* strategy.validateInSteps(object, old) : undefined
  const errors = validateObject(deps, request, object, old, { otherUid, paced })
  // Use the storage version's group, so that errors for events.k8s.io name the core Event.
  if (errors.length > 0) throw invalid({ group: info.group, kind: info.kind }, object.metadata.name ?? '', errors)
}

function validateObject(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  object: UnknownObject,
  old: UnknownObject | undefined,
  { otherUid, paced }: { otherUid: string | undefined; paced: readonly FieldError[] | undefined },
): readonly FieldError[] {
  const { served, subresource } = request
  const { strategy } = served.stored
  return FieldErrors.collect((errors) => {
    const isMetadataLast = !old && validatesMetadataLast(served.info)
    if (!isMetadataLast) validateObjectMeta(errors, served.info, object, old && { old, subresource, otherUid })
    validateKind(errors, request, object, old)
    if (!old && errors.count === 0) validateIgnoredMetadata(errors, served.info, object)
    if (!strategy.rules) errors.addAll(served.codec.validateShape?.(object, old, { ...request, known: errors.list }))
    if (subresource === 'status') {
      if (old) errors.addAll(strategy.validateStatus?.(object, old, strategyContext(deps, request)))
    } else if (!strategy.actions?.[subresource] && subresource !== 'scale') {
      // Actions are skipped because they validate their own changes, which an update may not make. For example, binding sets
      // spec.nodeName.
      const special = old && strategy.subresources?.[subresource]?.validate
      const context = strategyContext(deps, request)
      errors.addAll(special ? special(object, old, context) : (paced ?? strategy.validate?.(object, old, context)))
    }
  })
}

function validateKind(errors: FieldErrors, request: WriteRequest, object: UnknownObject, old: UnknownObject | undefined): void {
  const { subresource } = request
  const { strategy } = request.served.stored
  const rules = request.served.rules ?? strategy.rules
  if (!rules || strategy.actions?.[subresource]) return
  if (!old) return rules.create(errors, object)
  if (subresource === '' || subresource === 'scale') return rules.update(errors, object, old)
  if (subresource === 'status') return rules.status?.(errors, object, old)
  return (rules.subresources?.[subresource] ?? rules.update)(errors, object, old)
}
