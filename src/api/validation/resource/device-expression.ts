import { compileDeviceExpression, isTooCostly } from '../../cel/kubernetes/device.js'
import type { FieldErrors } from '../field-errors.js'
import { utf8Length } from '../names.js'

const expressionBytesMax = 10 * 1024

/** A device selector must compile, return a bool and stay within the cost limit. */
export function validateDeviceExpression(errors: FieldErrors, path: string, expression: string): void {
  if (utf8Length(expression) > expressionBytesMax) return errors.tooLong(path, expressionBytesMax)
  const compiled = compileDeviceExpression(expression)
  if ('error' in compiled) errors.invalid(path, expression, compiled.error)
  else if (isTooCostly(compiled.program)) errors.forbidden(path, 'too complex, exceeds cost limit')
}
