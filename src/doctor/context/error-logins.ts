/** Traces a rejected login to the settings that hold its user name and password. */
import { rejectedLogin } from '../error-patterns.js'
import { hasWord, type Setting, type Settings } from './container-settings.js'
import { misspelledVariable } from './misspelled-variable.js'

export const credentialName = /PASS|PWD|AUTH|TOKEN|SECRET|API_?KEY/i

/** Returns a clause about the setting of a client that has a user name which its server does not know. */
export function unknownUser({ all }: Settings, serverErrors: readonly string[]): string | undefined {
  const user = /(?:user|role) ["']([^"']+)["'] (?:was not found|does not exist)/i.exec(serverErrors.join('\n'))?.[1]
  const setting = user && all.find(({ name, value }) => /user|login|@/i.test(`${name} ${value}`) && hasWord(value, user))
  return setting ? `the server does not know the user in ${setting.source}` : undefined
}

/** Returns the first word of a variable's name, which is usually the server that it configures. */
const serverOf = ({ name }: Setting): string => name.split('_')[0] || name

/** Returns a clause about the credentials that the error rejects. */
export function credential(settings: Settings, line: string): string | undefined {
  if (!rejectedLogin.test(line)) return undefined
  const isNamed = (variable: Setting): boolean => hasWord(line.toUpperCase(), serverOf(variable))
  const misspelled = misspelledVariable(settings, ['USER', 'USERNAME', 'PASSWORD'])
  if (misspelled) return misspelled
  const { variables, files } = settings
  const users = variables.filter(({ name }) => name.includes('USER'))
  const candidates = variables.filter(({ name, store }) => credentialName.test(name) || store?.kind === 'Secret')
  // With several credentials, the error must name the server, as "redis" does for REDIS_PASSWORD.
  const namedUser = users.find(isNamed)
  const [only, other] = candidates.filter((each) => (candidates.length === 1 && !namedUser) || isNamed(each))
  if (namedUser && !only) {
    const file = files.find(({ path }) => credentialName.test(path) && hasWord(path.toUpperCase(), serverOf(namedUser)))
    return `it logs in with ${namedUser.source}${file ? ` and ${file.source}` : ''}`
  }
  const user = only && users.find((each) => serverOf(each) === serverOf(only))
  if (only && !other)
    return only.value === '' ? `${only.source} is empty` : `it logs in with ${user ? `${user.source} and ` : ''}${only.source}`
  return candidates.length === 0 && files.every(({ lines }) => lines.length > 0) ? 'its env has no credential' : undefined
}
