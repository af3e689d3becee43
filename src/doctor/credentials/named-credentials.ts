/** Finds the values that a setting itself calls a credential, whatever they look like. */
import { inConnectionStrings } from './connection-strings.js'
import { inPositions } from './positions.js'
import type { Span } from './spans.js'

/** Only the end of a name counts, because PASSWORD_FILE, TOKEN_TTL and SECRET_NAME hold no credential. */
const credentialName =
  /(?:passw(?:or)?d|pass-?phrase|secret|token|credentials?|(?:^|[_.-]|db|pg)(?:pass|pwd?|pin|psk)|(?:api|app|access|secret|private|master|auth|encryption|signing|license)[_.-]?key)[_-]?\d*$/i
/** Matches nothing, a switch, a reference to a variable, a template, a structure and a file. */
const noCredential = /^(?:true|false|null|\$[({]?\w+[)}]?|\{.*|\/(?:etc|var|run|opt|home|usr|mnt)\/\S+|)$/is

/** Returns whether the name of a variable, a flag or a key says that its value is a credential. */
export const namesCredential = (name: string): boolean => credentialName.test(name.replace(/(?<=[a-z])(?=[A-Z])/g, '-'))

/** Returns false for a value that only switches a credential on or off, or refers to it. */
export const canBeCredential = (value: string): boolean => !noCredential.test(value.trim())

/** Matches the start of `NAME=value`, `--name value` and, at the start of a line, `name: value`. */
const settingStart = /(?<![\w.-])(?:([\w.-]{1,100}) ?= ?|(--[\w-]{1,100}) (?!-))|^[ \t-]{0,40}([\w.-]{1,100}): (?=\S+$|["'])/gm
const settingValue = /^(?:"([^"]*)"|'([^']*)'|([^\s"';]+))/d
/** Most strings of a cluster have none of these, which saves searching them. */
const hint = /[=:] ?\S.*@|pass|pw|pin|psk|secret|token|credential|key|auth| -[apuPw]/i
const valueLengthMax = 512

/** Returns the span of each credential in a command line, a script, a file or a connection string. */
export function credentialsInSetting(text: string): readonly Span[] {
  if (!hint.test(text)) return []
  const spans = [...inSettings(text), ...inConnectionStrings(text), ...inPositions(text)]
  return spans.filter((span) => canBeCredential(text.slice(...span)))
}

function inSettings(text: string): readonly Span[] {
  return [...text.matchAll(settingStart)].flatMap(({ 0: start, 1: variable, 2: flag, 3: key, index }): Span[] => {
    if (!namesCredential(variable ?? flag ?? key ?? '')) return []
    const from = index + start.length
    const [, ...groups] = settingValue.exec(text.slice(from, from + valueLengthMax))?.indices ?? []
    return groups.filter((group) => group !== undefined).map(([first, end]) => [from + first, from + end])
  })
}
