import { compileDeviceExpression, deviceMatches } from '../../../api/cel/kubernetes/device.js'
import type { CompiledExpression } from '../../../api/cel/kubernetes/admission.js'
import type { DeviceSelector } from '../../../api/types/resource-v1.js'
import { messageOf } from '../../../base/errors.js'
import { LRUCache } from 'lru-cache'
import type { PooledDevice } from './pools.js'

const programs = new LRUCache<string, CompiledExpression>({ max: 256 })

function programOf(expression: string): CompiledExpression {
  let compiled = programs.get(expression)
  if (!compiled) programs.set(expression, (compiled = compileDeviceExpression(expression)))
  return compiled
}

/** Returns whether the device matches all selectors. If one cannot be evaluated, the error names `owner`, such as "class gpu". */
export function isSelected({ device, slice }: PooledDevice, selectors: readonly DeviceSelector[] | undefined, owner: string): boolean {
  return (selectors ?? []).every(({ cel }, i) => {
    const compiled = programOf(cel?.expression ?? '')
    if ('error' in compiled) throw new Error(`${owner}: selector #${i}: CEL compile error: ${compiled.error}`)
    try {
      return deviceMatches(compiled.program, slice.spec.driver, device)
    } catch (error) {
      throw new Error(`${owner}: selector #${i}: CEL runtime error: ${messageOf(error)}`)
    }
  })
}
