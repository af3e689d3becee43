/** Converts the options of `up` to the settings that a cluster stores and the fields that a provider receives. It applies no defaults. */
import type { ClusterSettings } from '../layout/settings.js'
import type { ProviderOptions } from '../options.js'
import { isGiven } from './option.js'
import { type OptionValues, optionsInOrder } from './table.js'

/** Returns the settings of the given options. */
export function settingsFrom(values: OptionValues): ClusterSettings {
  const entries = optionsInOrder().flatMap(([name, option]) => {
    const value = values[name]
    const setting = option.setting ?? option.settingByValue?.[String(value)]
    return setting && isGiven(option, value) ? [[setting, option.setting && value !== false ? value : true]] : []
  })
  return Object.fromEntries(entries)
}

/** Returns the fields of the given options. */
export function fieldsFrom(values: OptionValues): Partial<ProviderOptions> {
  return Object.fromEntries(
    optionsInOrder().flatMap(([name, option]) => (option.field && isGiven(option, values[name]) ? [[option.field, values[name]]] : [])),
  )
}

/** Returns the flag that gives a setting its value. The settings without an option come from the kind configuration. */
export function flagOfSetting(key: keyof ClusterSettings): string {
  const [, option] =
    optionsInOrder().find(([, { setting, decides, settingByValue = {} }]) =>
      [setting, decides, ...Object.values(settingByValue)].includes(key),
    ) ?? []
  return option?.flag ?? '--config'
}
