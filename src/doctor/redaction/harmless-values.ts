/**
 * Decides which values of variables, arguments and ConfigMaps a report can quote. The value that an error repeats is often the mistake to
 * fix. The less a setting's name says about its value, the more the form of the value must say.
 */
import type { Setting } from '../allowlist/private-parts.js'
import { credentialSpans } from '../credentials/credentials.js'
import { looksRandom } from '../credentials/randomness.js'
import { replaceSpans, type Span } from '../credentials/spans.js'

const anyWordOf = (words: string): string => `(?:${words.replace(/\s+/g, '|')})`

/** Matches a name in kebab case that suggests a credential. The short words count only whole, or "MAPPING" would be a PIN. */
const credentialName = new RegExp(
  [
    anyWordOf('pass pwd secret token auth cred login signature signing cookie licen[cs]e private phrase bearer mnemonic hook'),
    `${anyWordOf('keys? pw psw pswd')}(?:-|$)`,
    `(?:^|-)${anyWordOf('pin sig salt pepper seed hash hmac jwt otp totp psk pat sas sid nonce community')}(?:-|$)`,
    `(?:^|-)${anyWordOf('code session access admin root')}$`,
  ].join('|'),
)
/** A ConfigMap or a field with such a name holds credentials under any key. */
const credentialOwner = /secret|credential|passw|token|auth(?:entication)?(?:\.|$)/i
/** Matches the end of a name whose value selects or names something. A few short flags select a database, a host, a namespace or a user. */
const descriptiveName = new RegExp(
  `${anyWordOf(`mode type kind level format policy strategy method backend driver provider class region zone namespace service protocol
  scheme version release tag branch revision profile env environment stage locale lang language charset encoding collation database db
  schema table collection index topic queue exchange channel bucket group cluster model module engine plugin dialect algorithm name user
  role host path dir directory folder file prefix pattern size limit timeout interval`)}s?$|^(?:tz|-[dhnu])$`,
)

/** These forms are no passwords, whatever their name. */
const selfEvident: readonly RegExp[] = [
  // A file, by its start or its extension.
  /^(?:\.{0,2}|~)(?:\/[\w.*-]+){2,}\/?$|^[\w./-]+\.(?:ya?ml|json|toml|ini|conf|cfg|properties|xml|sql|sh|py|js|jar|txt|csv|db)$/,
  // A quantity or a duration, a version, a network and a schedule.
  /^(?:\d{1,4}(?:\.\d{1,3})?(?:[nm]?s|[hd%]|(?:sec|min|hour|day)[a-z]{0,4}|[kmgt][ib]{0,3})){1,2}$/i,
  /^v?\d{1,3}(?:\.\d{1,3}){1,3}(?:[-+][a-z]{1,10}\.?\d{0,3}|\/\d{1,3})?$/,
  /^[\d*/,?-]{1,20}(?: [\d*/,?-]{1,20}){2,6}$/,
  // A class of Java, and an application of Python.
  /^(?:[a-z][a-z\d]*\.){2,}[A-Z]\w+$|^(?:[a-z_]+\.)*(?:[aw]sgi|main|app|server):[a-z_]+$/,
]
/** The options of the JVM have too many acronyms to pass for words. */
const jvmOption = /^-XX:[+-]?[A-Za-z\d]+(?:=[\d.]{1,6}[kKmMgG]?)?$/
/** It has no colon, which can separate a user from a password. */
const identifier = /^[\w./][\w.,/*-]*$/
/** People make passwords by adding digits to a word, so only a short word such as "v2" or "k8s" can have them. */
const wordWithDigits = /(?=[a-z]*\d)(?=\d*[a-z])[a-z\d]{4}|\d{5}/i
const defaultPassword = /passw|secret$|change-?(?:me|it)|letmein/i
const valueLengthMax = 200

const kebabCase = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z])|[_./]/g, '-')
    .replace(/-?\d+$/, '')
    .toLowerCase()

/** Returns whether the name of a variable, a flag or a field suggests that its value is a credential. */
export const suggestsCredential = (name: string): boolean => credentialName.test(kebabCase(name))

/** Returns whether neither the name nor the form of a value suggests a credential. */
export function isHarmless(name: string, value: string): boolean {
  if (value.length > valueLengthMax || suggestsCredential(name)) return false
  if (jvmOption.test(value)) return true
  return hasHarmlessForm(name, value) && !looksRandom(value) && credentialSpans(value).length === 0
}

function hasHarmlessForm(name: string, value: string): boolean {
  if (selfEvident.some((form) => form.test(value))) return true
  return descriptiveName.test(kebabCase(name)) && identifier.test(value) && !defaultPassword.test(value)
}

/** Matches a setting within a script, a file, a query or a connection string: "name=value", "name: value" or "--name value". */
const innerSetting = /(?<![\w.=-])(([\w.-]{1,100})(?:=|"?: {1,8}|(?<=(?<![\w-])-[\w-]{1,100}) (?!-))["']?)([^\s"'`;&?=]+)(?![^\s"'`;&])/g
/** Matches a word of a script that can be a path, a class or an option. A plain word could belong to a passphrase. */
const innerWord = /(?<![^\s"'])(?=[\w-]{0,100}[./:])[^\s"']+/g
const urlPath = /(?<=:\/\/[^\s/]{1,300})\/[^\s"'`?;#@]*(?![^\s"'`?;#])/g
/** A larger file stays private, because searching it would take too long. */
const fileLengthMax = 16_384

/** Returns a value in which "0" stands for each harmless part. The rest keeps the syntax by which its private parts are found. */
export function withoutHarmless({ name, value, owner = '' }: Setting): string {
  if (value.length > fileLengthMax || suggestsCredential(name) || credentialOwner.test(owner)) return value
  if (isHarmless(name, value)) return '0'
  const harmless: Span[] = []
  for (const { 0: path, index } of value.matchAll(urlPath)) if (isHarmlessPath(path)) harmless.push([index + 1, index + path.length])
  for (const { 0: word, index } of value.matchAll(innerWord)) if (isHarmless('', word)) harmless.push([index, index + word.length])
  for (const { 0: all, 1: label = '', 2: key = '', 3: word = '', index } of value.matchAll(innerSetting))
    if (isHarmless(key, word)) harmless.push([index + label.length, index + all.length])
  // A password can contain text that looks like a setting.
  const credentials = harmless.length > 0 ? credentialSpans(value) : []
  const outside = harmless.filter(([from, to]) => credentials.every(([start, end]) => end <= from || start >= to))
  return replaceSpans(value, outside, () => '0')
}

/** A segment such as "token" or "hooks" announces a credential in the next one. */
function isHarmlessPath(path: string): boolean {
  const segments = path.split('/').filter(Boolean)
  return segments.every(
    (segment, at) => !suggestsCredential(segments[at - 1] ?? '') && isHarmless('path', segment) && !wordWithDigits.test(segment),
  )
}
