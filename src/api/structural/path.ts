import { abbreviate, lengthMax } from '../error-limits.js'

/** The field names and list indexes from the root to a value. */
export type Path = (string | number)[]

/** Formats a path such as "spec.ports[1].name". The root is "". */
export function pathText(path: readonly (string | number)[], last?: string | number): string {
  let text = ''
  const add = (part: string | number) => {
    if (typeof part === 'number') text += `[${part}]`
    else text += `${text === '' ? '' : '.'}${abbreviate(part, lengthMax.name)}`
  }
  for (const part of path) add(part)
  if (last !== undefined) add(last)
  return text
}
