/** Parses input that may be invalid, for checks that do not need the parser's error. */
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'

/** Returns undefined if `parse` throws. */
export function unlessInvalid<T>(parse: () => T): T | undefined {
  try {
    return parse()
  } catch {
    return undefined
  }
}

/** Returns the value of a JSON text, or undefined if the text is not JSON. */
export const jsonIn = (text: string): unknown => unlessInvalid(() => JSON.parse(text))

/** Returns the value of a YAML text, or undefined if the text is not YAML. */
export const yamlIn = (text: string): unknown => unlessInvalid(() => parseYamlFile(text, 'the text'))
