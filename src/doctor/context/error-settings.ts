/**
 * Finds the setting of a container that its errors mention. It compares words, so the wording of an error hardly matters. A clause names
 * where a value is set, but never the value, which can be a credential.
 */
import { credentialName } from '../../dependencies/calls.js'
import { contentsOf, hasWord, type Setting, type Settings, volumeOf } from '../../dependencies/settings.js'
import { withoutFraming } from '../logs/log-framing.js'
import { factOf } from '../logs/facts.js'
import { subjectText } from '../objects/subject.js'
import { isNearVariable } from '../objects/typos.js'
import { aboutPod, type Clause } from '../findings/clause.js'
import { faultyFile, missingPath } from '../errors/error-paths.js'

type Rule = (settings: Settings, line: string) => Clause | undefined

const commonValue = /^(?:true|false|yes|none|null|info|debug|warn|error|default|http|https|tcp|server|0\.0\.0\.0|\d{1,2})$/i

/** The rules in the order of their strength. */
const rules: readonly Rule[] = [misnamedVariable, missingPath, faultyFile, credential, quotedWord]

/** Returns a clause that says where a path, variable or value in the errors comes from. `lines` has the latest error first. */
export function settingIn(settings: Settings, lines: readonly string[]): Clause | undefined {
  // Start with the error that has the line number, which a summary such as "errors found in FILE" follows.
  const located = lines.filter((line) => settings.files.some(({ path }) => line.includes(`${path}:`))).slice(-1)
  for (const rule of rules)
    for (const line of [...located, ...lines]) {
      const clause = rule(settings, line)
      if (clause) return clause
    }
  return undefined
}

const variablesIn = (line: string): readonly string[] =>
  line.match(
    /\b[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b|(?<=variable |['"$])[A-Z]{4,}\b(?! \/)|\b[A-Z]{4,}(?=: (?:parameter|unbound)| is | must )/g,
  ) ?? []

/** Returns a clause about a variable that the error names and the container lacks, if it sets one with a similar name. */
function misnamedVariable({ variables, imports }: Settings, line: string): Clause | undefined {
  if (imports.some(({ hasUnknownKeys }) => hasUnknownKeys)) return undefined
  for (const name of variablesIn(line)) {
    const similar = variables.find((each) => isNearVariable(each.name, name))
    if (!similar || variables.some((each) => each.name === name)) continue
    const setting = similar.store ? `${similar.name} in ${similar.source}` : similar.source
    return aboutPod(`has no variable ${name}, but it sets ${setting}`, [{ role: 'variable', text: name }])
  }
  return undefined
}

/** Looks up the quoted words, addresses and unknown commands of the error in the container's variables, files and scripts. */
function quotedWord({ all }: Settings, line: string): string | undefined {
  const message = withoutFraming(line)
  const words = [
    ...line.matchAll(
      /"\w+":(?=\S)|["'`]([\w./: -]{3,80})["'`]|\b([a-z][\w.-]*:\d{2,5})\b|([\w-]+): (?:command )?not found|ENOTFOUND (\S+)/g,
    ),
  ]
    .map(([, ...groups]) => groups.find(Boolean) ?? '')
    .filter((word) => word !== '' && !commonValue.test(word))
  for (const word of words) {
    // The other fields of a structured entry name the program and its parts, which many variables have somewhere in them.
    const candidates = message.includes(word) ? all : all.filter(({ name }) => name === '')
    const exact = candidates.find(({ value }) => hasWord(value, word))
    if (exact) return `the error quotes ${exact.source}`
  }
  return undefined
}

/** Returns the first word of a variable's name, which is usually the server that it configures. */
const serverOf = ({ name }: Setting): string => name.split('_')[0] || name

/** Returns a clause about the credentials that the error rejects. */
function credential(settings: Settings, line: string): Clause | undefined {
  if (factOf(line)?.kind !== 'login-rejected') return undefined
  const isNamed = (variable: Setting): boolean => hasWord(line.toUpperCase(), serverOf(variable))
  const { variables, files, imports } = settings
  const users = variables.filter(({ name }) => name.includes('USER'))
  const candidates = variables
    .filter(({ value = '' }) => !commonValue.test(value))
    .filter(({ name, store }) => credentialName.test(name) || (store?.kind === 'Secret' && !imports.includes(store)))
  // With several credentials, the error must name the server, as "redis" does for REDIS_PASSWORD.
  const hasOthers = imports.some(({ hasUnknownKeys }) => hasUnknownKeys)
  const namedUser = users.find(isNamed)
  const [only, other] = candidates.filter((each) => (candidates.length === 1 && !namedUser && !hasOthers) || isNamed(each))
  if (namedUser && !only) {
    const file = files.find(({ path }) => credentialName.test(path) && hasWord(path.toUpperCase(), serverOf(namedUser)))
    return aboutPod(`logs in with ${namedUser.source}${file ? ` and ${file.source}` : ''}`)
  }
  const user = only && users.find((each) => serverOf(each) === serverOf(only))
  if (only && !other)
    return only.value === '' ? `${only.source} is empty` : aboutPod(`logs in with ${user ? `${user.source} and ` : ''}${only.source}`)
  const mounted = (settings.container.volumeMounts ?? []).flatMap((mount) => contentsOf(volumeOf(settings.pod, mount), settings.stores))
  const secrets = [...imports, ...mounted.map(({ store }) => store)].filter(({ kind }) => kind === 'Secret')
  return secrets.length > 0 ? aboutPod(`uses ${secrets.slice(0, 2).map(subjectText).join(' and ')}`) : undefined
}
