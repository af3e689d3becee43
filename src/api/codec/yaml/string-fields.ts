/** Finds the string fields of built-in kinds, for the `isString` option of the file reader. */
import type { Schema } from '../../schema/schema.js'
import type { TypedWord } from './yaml-file.js'

/** Returns whether the schema expects a string where the word stands. */
export function isStringInSchema(root: Schema, { path, value }: Pick<TypedWord, 'path' | 'value'>): boolean {
  let schema: Schema | undefined = root
  for (const key of path) {
    if (schema === undefined || schema.kind === 'scalar') return false
    schema = schema.kind === 'struct' ? schema.byName.get(String(key))?.schema : schema.element
  }
  if (schema?.kind !== 'scalar') return false
  return schema.scalar === 'string' || (schema.scalar === 'intOrString' && typeof value === 'boolean')
}
