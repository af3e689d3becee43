import type { Device, DeviceTaint, DeviceTaintRule, DeviceToleration, ResourceSlice } from '../types/resource-v1.js'

/** KEP-5055: an empty key tolerates every key, an empty effect every effect. */
export function toleratesDeviceTaint({ key, operator = 'Equal', value = '', effect }: DeviceToleration, taint: DeviceTaint): boolean {
  if (effect && effect !== taint.effect) return false
  if (key && key !== taint.key) return false
  return operator === 'Exists' || value === (taint.value ?? '')
}

/** Returns whether a rule taints a device. A rule without a selector taints nothing, and an empty selector taints every device. */
export function selectsDevice({ spec: { deviceSelector } }: DeviceTaintRule, { spec }: ResourceSlice, { name }: Device): boolean {
  if (!deviceSelector) return false
  const { driver = spec.driver, pool = spec.pool.name, device = name } = deviceSelector
  return driver === spec.driver && pool === spec.pool.name && device === name
}

/** Returns the slices as if their drivers had published the taints of the rules too. */
export function withRuleTaints(slices: readonly ResourceSlice[], rules: readonly DeviceTaintRule[]): readonly ResourceSlice[] {
  if (rules.length === 0) return slices
  return slices.map((slice) => {
    const devices = slice.spec.devices?.map((device) => {
      const added = rules.filter((rule) => selectsDevice(rule, slice, device)).map(({ spec }) => spec.taint)
      return added.length === 0 ? device : { ...device, taints: [...(device.taints ?? []), ...added] }
    })
    return { ...slice, spec: { ...slice.spec, devices } }
  })
}
