/**
 * Decides which values the description of a change shows. A string is shown only if a bundle would keep it whole, so the allowlist in
 * allowlist/ is the only one. The names of fields and the keys of maps are always shown.
 */
import { builtinResources } from '../../api/registry.js'
import { sameJson } from '../../api/same-json.js'
import { kindSchema, type Schema } from '../../api/schema/schema.js'
import { Names } from '../allowlist/names.js'
import { treatObject } from '../allowlist/objects.js'
import { Placeholders } from '../allowlist/placeholders.js'
import { Redactor } from '../allowlist/redactor.js'
import { fieldsOf } from '../objects/fields.js'
import { linksIn } from '../resources/references.js'
import { type Subject, subjectText } from '../objects/subject.js'
import type { Member } from './dependencies.js'
import type { Disclosure } from '../findings/difference-text.js'
import type { Step } from '../findings/differences.js'

/** Returns the default disclosure of each object in a namespace, which has these members. */
export function safeDisclosures(members: readonly Member[]): (subject: Subject) => Disclosure {
  const names = new Names()
  for (const { object, isCustom } of members) treatObject(isCustom ? { metadata: object.metadata } : object, names)
  const redactor = new Redactor(names, new Placeholders())
  const custom = new Set(members.filter(({ isCustom }) => isCustom).map(({ subject }) => subjectText(subject)))
  const objectNames = new Set(members.map(({ subject }) => subject.name))
  return (subject) => {
    // A custom resource can have the kind of a built-in one, as Knative's Service does.
    const builtin = custom.has(subjectText(subject)) ? undefined : builtinResources().find(({ kind }) => kind === subject.kind)
    const schema = builtin && kindSchema(builtin)
    return schema ? builtinDisclosure(schema, redactor) : customDisclosure(objectNames)
  }
}

function builtinDisclosure(root: Schema, redactor: Redactor): Disclosure {
  return {
    showsItem: () => true,
    showsValue(path, value) {
      // Check the schema, because a recorded manifest can have fields and types that the API server never accepted.
      const schema = path.reduce<Schema | undefined>(schemaOfStep, root)
      if (schema?.kind !== 'scalar') return schema !== undefined && typeof value === 'object'
      if (typeof value === 'object') return value === null
      const object = objectWith(path, schema.scalar === 'string' ? String(value) : value)
      return sameJson(treatObject(object, redactor), object)
    },
  }
}

/** Any string or number in a custom resource can be a credential, unless it is a reference to an object that exists. */
function customDisclosure(objectNames: ReadonlySet<string>): Disclosure {
  return {
    showsItem: (item) => /^\d{1,2}$/.test(item),
    showsValue: (path, value) =>
      typeof value === 'boolean' ||
      (typeof value === 'string' && objectNames.has(value) && linksIn(fieldsOf(objectWith(path, value)).spec).length > 0),
  }
}

function schemaOfStep(parent: Schema | undefined, step: Step): Schema | undefined {
  if (typeof step !== 'string') return parent?.kind === 'list' ? parent.element : undefined
  if (parent?.kind === 'struct') return parent.byName.get(step)?.schema
  return parent?.kind === 'map' ? parent.element : undefined
}

/** Returns an object that has only this value. A variable also gets its name, on which the treatment of its value depends. */
function objectWith(path: readonly Step[], value: unknown): unknown {
  return path.reduceRight<unknown>((inner, step, at) => {
    if (typeof step === 'string') return { [step]: inner }
    // Only the first word of a command is a program.
    if (path[at - 1] === 'command' && step.item !== '0') return ['', inner]
    return [path[at - 1] === 'env' ? { name: step.item, ...fieldsOf(inner) } : inner]
  }, value)
}
