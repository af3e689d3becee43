/** Validates DeviceTaintRules (KEP-5055). */
import type { DeviceTaintRule } from '../../types/resource-v1.js'
import { validateStandardConditions } from '../conditions.js'
import { type KindRules, sameRules } from '../kind-rules.js'
import { deviceNameFaults, driverNameFaults, poolNameFaults, taintFaults } from './device-parts.js'

const conditionsMax = 8

export const deviceTaintRuleRules: KindRules<DeviceTaintRule> = {
  ...sameRules<DeviceTaintRule>((errors, { spec }) => {
    const { driver, pool, device } = spec?.deviceSelector ?? {}
    if (driver !== undefined) driverNameFaults(errors, 'spec.deviceSelector.driver', driver)
    if (pool !== undefined) poolNameFaults(errors, 'spec.deviceSelector.pool', pool)
    if (device !== undefined) deviceNameFaults(errors, 'spec.deviceSelector.device', device)
    taintFaults(errors, 'spec.taint', spec?.taint ?? {})
  }),
  status(errors, { status }) {
    const { conditions = [] } = status ?? {}
    validateStandardConditions(errors, 'status.conditions', conditions)
    if (conditions.length > conditionsMax) errors.tooMany('status.conditions', conditions.length, conditionsMax)
  },
}
