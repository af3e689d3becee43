/** The values that `setting` has returned, which are recorded with the figures. */
export const usedSettings: Record<string, number> = {}

/** Returns the positive whole number in an environment variable, or the default if the variable is not set. */
export function setting(variable: 'ROUNDS' | 'NODES' | 'PODS' | 'IDLE_SECONDS', defaultValue: number): number {
  const text = process.env[variable] || String(defaultValue)
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${variable}=${text}: the value must be a positive whole number`)
  usedSettings[variable] = Number(text)
  return Number(text)
}
