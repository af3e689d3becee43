import { QuorateError } from '../../base/errors.js'
import type { UserInfo } from './authenticator.js'
import { agnosticAudiences, type TokenAuthenticator } from './token-authenticator.js'

/**
 * Parses --token-auth-file, whose lines have the form `token,user,uid,"group1,group2"`. The groups are optional. Errors name only the line
 * number, because the line holds a secret. `warn` receives a message for each part that is ignored.
 */
export function parseTokenFile(text: string, warn: (message: string) => void = () => undefined): Map<string, UserInfo> {
  const users = new Map<string, UserInfo>()
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    // A spreadsheet saves an empty row as commas.
    if (/^[\s,]*$/.test(line) || line.startsWith('#')) continue
    const fields = csvFields(line)
    if (!fields || fields.length < 3)
      throw lineError(index, 'must have at least three comma-separated columns: token, user name and user UID')
    const [token = '', name = '', uid = '', groups = ''] = fields.map((field) => field.trim())
    if (token === '' || name === '') throw lineError(index, 'has an empty token or user name')
    const list = groups
      .split(',')
      .map((group) => group.trim())
      .filter(Boolean)
    if (users.has(token)) warn(`line ${index + 1} repeats a token and replaces its earlier line`)
    if (fields.slice(4).some((field) => field.trim() !== '')) warn(`line ${index + 1} has more than four columns; put the groups in quotes`)
    users.set(token, { name, groups: list, ...(uid ? { uid } : {}) })
  }
  return users
}

function lineError(index: number, what: string): QuorateError {
  return new QuorateError('TokenFileInvalid', `line ${index + 1} of the token file ${what}`, {
    remedy: 'Use the format `token,user,uid,"group1,group2"`, with one token on each line.',
  })
}

/** Splits a single-line CSV record (RFC 4180). Returns undefined for an unclosed quote. */
function csvFields(line: string): string[] | undefined {
  const fields: string[] = []
  let field = ''
  let quoted = false
  for (let at = 0; at < line.length; at++) {
    const char = line[at]
    if (quoted) {
      if (char !== '"') field += char
      else if (line[at + 1] === '"') {
        field += '"'
        at++
      } else quoted = false
    } else if (char === '"') quoted = true
    else if (char === ',') {
      fields.push(field)
      field = ''
    } else field += char
  }
  if (quoted) return undefined
  fields.push(field)
  return fields
}

/** Authenticates the tokens from --token-auth-file. */
export function staticTokens(users: ReadonlyMap<string, UserInfo>, ownAudiences: readonly string[]): TokenAuthenticator {
  return {
    name: 'static tokens',
    authenticateToken(token, asked) {
      const user = users.get(token)
      const audiences = user && agnosticAudiences(asked, ownAudiences)
      return user && audiences ? { user, audiences } : undefined
    },
  }
}
