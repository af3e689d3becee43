/** Validates DeviceTaintRules (KEP-5055). */
import type { DeviceTaintRule } from '../../types/resource-v1.js'
import { validateStandardConditions } from '../conditions.js'
import { type KindRules, sameRules } from '../kind-rules.js'
import { validateDeviceName, validateDriverName, validatePoolName, validateTaint } from './device-parts.js'

const conditionsMax = 8

export const deviceTaintRuleRules: KindRules<DeviceTaintRule> = {
  ...sameRules<DeviceTaintRule>((errors, { spec }) => {
    const { all, driver, pool, device } = spec?.deviceSelector ?? {}
    if (all === false) errors.invalid('spec.deviceSelector.all', all, 'must not be equal to false')
    if (all !== undefined)
      for (const [name, value] of Object.entries({ driver, pool, device }))
        if (value !== undefined) errors.forbidden(`spec.deviceSelector.${name}`, 'may not be set when all is set')
    if (driver !== undefined) validateDriverName(errors, 'spec.deviceSelector.driver', driver)
    if (pool !== undefined) validatePoolName(errors, 'spec.deviceSelector.pool', pool)
    if (device !== undefined) validateDeviceName(errors, 'spec.deviceSelector.device', device)
    validateTaint(errors, 'spec.taint', spec?.taint ?? {})
  }),
  warnings: ({ spec }) =>
    spec?.deviceSelector && Object.keys(spec.deviceSelector).length === 0
      ? [
          'spec.deviceSelector: an empty selector matches every device from every driver in the cluster; set `all: true` to make this explicit and silence this warning',
        ]
      : [],
  status(errors, { status }) {
    const { conditions = [] } = status ?? {}
    validateStandardConditions(errors, 'status.conditions', conditions)
    if (conditions.length > conditionsMax) errors.tooMany('status.conditions', conditions.length, conditionsMax)
  },
}
