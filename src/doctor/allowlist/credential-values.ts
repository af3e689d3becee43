/** Collects credentials by their origin: the values of Secrets, and those of the variables, flags and keys that name a credential. */
import { lastAppliedAnnotation } from '../../api/structured-merge/last-applied.js'
import { isRecord } from '../../base/record.js'
import { type Fields, fieldsOf } from '../objects/fields.js'
import type { ReadObjects } from '../reads/cluster-view.js'
import { jsonIn } from '../objects/parsing.js'
import { canBeCredential, credentialsInSetting, namesCredential } from '../credentials/named-credentials.js'

/** Their strings repeat other fields, or come from programs. A log or a status can say anything, so it teaches nothing. */
const skippedFields: ReadonlySet<string> = new Set(['status', 'managedFields', 'message', 'note', 'openAPIV3Schema', lastAppliedAnnotation])
/** Searching a larger file would take too long. */
const fileLengthMax = 65_536

/** Returns the values of Secrets, and the credentials within them. `kubectl apply` repeats the values in a Secret's metadata. */
export function valuesOfSecrets(secrets: readonly unknown[]): readonly string[] {
  const values = secrets.map(fieldsOf).flatMap((secret) => {
    const applied = fieldsOf(fieldsOf(secret.metadata).annotations)[lastAppliedAnnotation]
    return [...dataOf(secret), ...dataOf(fieldsOf(jsonIn(String(applied))))]
  })
  return values.flatMap((value) => [value, ...credentialsWithin(value)])
}

function dataOf({ data, stringData }: Fields): readonly string[] {
  const decoded = Object.values(fieldsOf(data)).map((value) => Buffer.from(String(value), 'base64').toString())
  return [...decoded, ...Object.values(fieldsOf(stringData)).map(String)]
}

function credentialsWithin(text: string): readonly string[] {
  return text.length > fileLengthMax ? [] : credentialsInSetting(text).map((span) => text.slice(...span))
}

/** Returns the credentials that the objects name. `aliases` has the variables that each key of a ConfigMap fills. */
export function valuesOfSettings(lists: readonly ReadObjects[], aliases: ReadonlyMap<string, ReadonlySet<string>>): readonly string[] {
  const named = new Set<string>()
  const texts = new Set<string>()
  for (const [name, value] of settingsIn(lists)) {
    const isNamed = namesCredential(name) || [...(aliases.get(name) ?? [])].some(namesCredential)
    if (isNamed && canBeCredential(value)) named.add(value)
    texts.add(value)
  }
  return [...named, ...[...texts].flatMap(credentialsWithin)]
}

/** Returns each string of the objects that no program has written, and each command line, with the name of its field. */
export function* settingsIn(lists: readonly ReadObjects[]): Generator<readonly [name: string, value: string]> {
  // A custom resource can be nested too deeply for recursion.
  const pending: [name: string, value: unknown][] = lists.map(({ items }) => ['', items])
  for (let next = pending.pop(); next; next = pending.pop()) {
    const [name, value] = next
    if (typeof value === 'string') yield [name, value]
    else if (Array.isArray(value)) {
      if (name === 'command' || name === 'args') yield [name, value.join(' ')]
      for (const item of value) pending.push([name, item])
    } else if (isRecord(value)) for (const member of membersOf(value)) pending.push(member)
  }
}

/** The value of a variable or a header has its name in another field. */
function membersOf(object: Fields): [name: string, value: unknown][] {
  const members = Object.entries(object).filter(([field]) => !skippedFields.has(field))
  return members.map(([field, value]) => [field === 'value' ? String(object.name) : field, value])
}
