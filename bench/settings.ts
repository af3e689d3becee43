/** The values that `setting` has returned, which are recorded with the figures. */
export const usedSettings: Record<string, number> = {}

/** Returns the positive whole number in an environment variable, or the default if the variable is not set. */
export function setting(variable: 'ROUNDS' | 'NODES' | 'PODS' | 'IDLE_SECONDS' | 'FAULT_SECONDS', defaultValue: number): number {
  const text = process.env[variable] || String(defaultValue)
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${variable}=${text}: the value must be a positive whole number`)
  usedSettings[variable] = Number(text)
  return Number(text)
}

/** Returns the choices that the words in an environment variable name, or all of them if the variable is not set. */
export function selection<T>(variable: 'SIDE' | 'SCENARIO' | 'KINDS', choices: Readonly<Record<string, T>>): T[] {
  const names = Object.keys(choices)
  const words: readonly string[] = process.env[variable]?.match(/\S+/g) ?? names
  const unknown = words.find((word) => !names.includes(word))
  if (unknown) throw new Error(`${variable} has the unknown name "${unknown}". Choose from: ${names.join(', ')}.`)
  return Object.entries(choices).flatMap(([name, choice]) => (words.includes(name) ? [choice] : []))
}
