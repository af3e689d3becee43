/**
 * Collects the objects that kube-apiserver accepted in the recorded cases of test/system/golden. They are the starting points of the generator,
 * and their parts are the valid values that it gives to fields of the same type.
 */
import { cloneJson } from '../../../../src/api/clone-json.js'
import { parseJson, stringifyJson } from '../../../../src/api/codec/exact-json.js'
import type { JsonObject, JsonValue } from '../../../../src/api/object.js'
import { isObject } from '../../../../src/api/patch/json.js'
import type { Schema, StructSchema } from '../../../../src/api/schema/schema.js'
import { recordedCases } from '../../../system/golden/case.js'
import type { Dice } from './dice.js'
import type { Endpoint, Resource } from './resources.js'
import { extraSamples } from './samples.js'
import { runMark } from './step.js'

/** Larger objects test size limits, and would slow down every request that is derived from them. */
const charactersMax = 4000
/** Matches a reference to an earlier response of a recorded case. */
const variable = /"[^"]*\{\w+\}[^"]*"/

/** Returns the bodies of the accepted writes, each with the ID of its endpoint. */
function* recordedWrites(): Generator<{ id: string; isCreate: boolean; text: string }> {
  for (const { steps } of recordedCases()) {
    for (const { do: request, body, expect } of steps) {
      const [, method, version, plural, subresource = ''] =
        /^(POST|PUT|PATCH) \/(?:api|apis)\/((?:[^/]+\/)?v\w+)\/(?:namespaces\/[^/]+\/(?!status|finalize))?(\w+)(?:\/[^/]+(\/\w+)?)?$/.exec(
          request,
        ) ?? []
      if (!method || expect.code >= 300 || !isObject(body as JsonValue)) continue
      const text = stringifyJson(body).replaceAll('{ns}', `n${runMark}`)
      if (text.length > charactersMax || variable.test(text) || text.includes('"$')) continue
      yield { id: `${version}/${plural}${subresource}`, isCreate: method === 'POST', text }
    }
  }
}

export class Corpus {
  /** The texts of whole objects by their type, and of field values by their type and field. */
  readonly #texts = new Map<string, string[]>()

  static async collect(resources: readonly Resource[]): Promise<Corpus> {
    const corpus = new Corpus()
    const endpoints = resources.flatMap(({ endpoints }) => endpoints)
    const byId = new Map(endpoints.map((endpoint) => [endpoint.id, endpoint]))
    for (const { id, isCreate, text } of recordedWrites()) {
      const schema = byId.get(id)?.schema
      if (schema && isCreate) corpus.#add(schema.id, text)
      if (schema) corpus.#addParts(schema, parseJson(text) as JsonValue)
    }
    for (const sample of await extraSamples()) {
      const schema = endpoints.find(({ apiVersion, kind }) => apiVersion === sample['apiVersion'] && kind === sample['kind'])?.schema
      if (schema) corpus.#add(schema.id, stringifyJson(sample))
      if (schema) corpus.#addParts(schema, sample)
    }
    return corpus
  }

  /** Returns an object that kube-apiserver accepts, apart from its metadata. */
  object(dice: Dice, { schema, apiVersion, kind }: Endpoint): JsonObject {
    const sample = this.#pick(dice, schema.id)
    if (!isObject(sample))
      throw new Error(`there is no valid ${apiVersion} ${kind} to start from. Add one to test/upstream/differential/random/samples.ts.`)
    return { ...cloneJson(sample), apiVersion, kind }
  }

  /** Returns a value that the field had in an accepted object, if there is one. */
  value(dice: Dice, struct: StructSchema, field: string): JsonValue | undefined {
    return this.#pick(dice, `${struct.id}#${field}`)
  }

  #pick(dice: Dice, key: string): JsonValue | undefined {
    const texts = this.#texts.get(key)
    return texts && (parseJson(dice.pick(texts)) as JsonValue)
  }

  #add(key: string, text: string): void {
    const texts = this.#texts.get(key) ?? []
    if (!texts.includes(text)) this.#texts.set(key, [...texts, text])
  }

  #addParts(schema: Schema, value: JsonValue): void {
    if (schema.kind === 'scalar' || typeof value !== 'object' || value === null) return
    for (const [name, part] of Object.entries(value)) {
      const partSchema = schema.kind === 'struct' ? schema.byName.get(name)?.schema : schema.element
      if (!partSchema || part === null) continue
      if (schema.kind === 'struct') this.#add(`${schema.id}#${name}`, stringifyJson(part))
      this.#addParts(partSchema, part)
    }
  }
}
