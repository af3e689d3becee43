/** Selects and runs the validation for a create or an update. */
import { errorsMax } from '../../api/error-limits.js'
import type { UnknownObject } from '../../api/object.js'
import { type FieldError, invalid } from '../../api/status.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { validateIgnoredMetadata, validateObjectMeta, validatesMetadataLast } from '../../api/validation/metadata.js'
import type { Steps } from '../../base/steps.js'
import { type ObjectStoreDeps, strategyContext, type WriteRequest } from './write-context.js'

/**
 * Throws an Invalid error that lists every field error. `otherUid` is the UID that a patch tried to set. It returns a promise only if a
 * long validation has paused.
 */
export function assertValid(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  object: UnknownObject,
  old: UnknownObject | undefined,
  otherUid?: string,
): void | Promise<void> {
  const common = validateObject(request, object, old, otherUid)
  const assertNoErrors = (additional: readonly FieldError[]): void => {
    if (common.length + additional.length === 0) return
    // Use the storage version's group, so that errors for events.k8s.io name the core Event.
    const { group, kind } = request.served.stored.info
    throw invalid({ group, kind }, object.metadata.name ?? '', common.concat(additional))
  }
  if (common.length >= errorsMax) return assertNoErrors([])
  const validation = validateWithStrategy(deps, request, object, old) ?? []
  const errors = Array.isArray(validation) ? validation : request.pacer.run(validation)
  return errors instanceof Promise ? errors.then(assertNoErrors) : assertNoErrors(errors)
}

function validateObject(
  request: WriteRequest,
  object: UnknownObject,
  old: UnknownObject | undefined,
  otherUid: string | undefined,
): readonly FieldError[] {
  const { served, subresource } = request
  return FieldErrors.collect((errors) => {
    const isMetadataLast = !old && validatesMetadataLast(served.info)
    if (!isMetadataLast) validateObjectMeta(errors, served.info, object, old && { old, subresource, otherUid })
    validateKind(errors, request, object, old)
    if (!old && errors.count === 0) validateIgnoredMetadata(errors, served.info, object)
    if (!served.stored.strategy.rules) errors.addAll(served.codec.validateShape?.(object, old, { ...request, known: errors.list }))
  })
}

function validateWithStrategy(
  deps: ObjectStoreDeps,
  request: WriteRequest,
  object: UnknownObject,
  old: UnknownObject | undefined,
): FieldError[] | Steps<FieldError[]> | undefined {
  const { subresource } = request
  const { strategy } = request.served.stored
  if (subresource === 'status') return old && strategy.validateStatus?.(object, old, strategyContext(deps, request))
  // Actions validate their own changes, which an update may not make. For example, binding sets spec.nodeName.
  if (strategy.actions?.[subresource] || subresource === 'scale') return undefined
  const special = old && strategy.subresources?.[subresource]?.validate
  const context = strategyContext(deps, request)
  return special ? special(object, old, context) : strategy.validate?.(object, old, context)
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
