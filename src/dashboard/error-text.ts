import { messageOf, QuorateError } from '../base/errors.js'

/** Returns an error's message and its remedy as one text for the page. */
export function errorText(error: unknown): string {
  const remedy = error instanceof QuorateError ? (error.remedy ?? '') : ''
  return `${messageOf(error).replace(/\.?$/, '.')} ${remedy}`.trim()
}
