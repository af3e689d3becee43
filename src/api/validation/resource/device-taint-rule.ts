/** Validates DeviceTaintRules (KEP-5055). */
import type { DeviceTaintRule } from '../../types/resource-v1.js'
import { validateStandardConditions } from '../conditions.js'
import { type KindRules, sameRules } from '../kind-rules.js'
import { validateDeviceName, validateDriverName, validatePoolName, validateTaint } from './device-parts.js'

const conditionsMax = 8

export const deviceTaintRuleRules: KindRules<DeviceTaintRule> = {
  ...sameRules<DeviceTaintRule>((errors, { spec }) => {
    const { driver, pool, device } = spec?.deviceSelector ?? {}
    if (driver !== undefined) validateDriverName(errors, 'spec.deviceSelector.driver', driver)
    if (pool !== undefined) validatePoolName(errors, 'spec.deviceSelector.pool', pool)
    if (device !== undefined) validateDeviceName(errors, 'spec.deviceSelector.device', device)
    validateTaint(errors, 'spec.taint', spec?.taint ?? {})
  }),
  status(errors, { status }) {
    const { conditions = [] } = status ?? {}
    validateStandardConditions(errors, 'status.conditions', conditions)
    if (conditions.length > conditionsMax) errors.tooMany('status.conditions', conditions.length, conditionsMax)
  },
}
