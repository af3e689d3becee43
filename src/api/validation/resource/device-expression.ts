import { compileDeviceExpression, isTooCostly } from '../../cel/kubernetes/device.js'
import type { FieldErrors } from '../field-errors.js'
import { utf8Length } from '../names.js'

const expressionBytesMax = 10 * 1024

/** A device selector must compile, return a bool and stay within the cost limit. */
export function deviceExpressionFaults(faults: FieldErrors, path: string, expression: string): void {
  if (utf8Length(expression) > expressionBytesMax) return faults.tooLong(path, expressionBytesMax)
  const compiled = compileDeviceExpression(expression)
  if ('fault' in compiled) faults.invalid(path, expression, compiled.fault)
  else if (isTooCostly(compiled.program)) faults.forbidden(path, 'too complex, exceeds cost limit')
}
