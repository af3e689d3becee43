/** The one writer of YAML. Its output reads back the same under Kubernetes' rules and under YAML 1.2. */
import { type ScalarTag, stringify, type Tags } from 'yaml'
import { isPlainString } from './scalars.js'

export interface WriteYamlOptions {
  /** Writes keys in alphabetical order, as the API server and kubeadm do. Defaults to the order of the object. */
  readonly sortKeys?: boolean
}

/** Returns a value as one YAML document in Kubernetes' style: no aliases, no folded lines, and list items at their key's indentation. */
export function writeYaml(value: unknown, { sortKeys = false }: WriteYamlOptions = {}): string {
  return stringify(value, {
    version: '1.1',
    customTags,
    sortMapEntries: sortKeys,
    aliasDuplicateObjects: false,
    indentSeq: false,
    lineWidth: 0,
  })
}

/** Numbers have a digit: "." (a key in managedFields) needs no quotes. */
const withDigit = /^[-+]?(?:[0-9][0-9_]*\.[0-9_]*|\.[0-9][0-9_]*)$/
/** The library writes these as they are, but they are forbidden in YAML 1.1, pass for white space, or reorder text in a terminal. */
const unprintable = /[\x7f-\xa0\u2028-\u202e\u2066-\u2069\ufeff\ufffe\uffff]/g
/** The library gets the indentation of a block wrong when its first line is blank or indented. */
const startsWithBlankLine = /^\s.*\n|^\n/

function customTags(tags: Tags): Tags {
  return tags
    .filter((tag) => typeof tag !== 'object' || tag.tag !== 'tag:yaml.org,2002:merge')
    .map((tag) => {
      if (typeof tag !== 'object' || tag.collection) return tag
      if (tag.tag === 'tag:yaml.org,2002:str') return withSafeStrings(tag)
      return tag.test?.test('.') ? { ...tag, test: withDigit } : tag
    })
}

function withSafeStrings(tag: ScalarTag): ScalarTag {
  return {
    ...tag,
    stringify(item, ...rest) {
      const text = String(item.value)
      const needsQuotes = !isPlainString(text) || text === '<<' || text.search(unprintable) >= 0 || startsWithBlankLine.test(text)
      return needsQuotes || !tag.stringify ? doubleQuoted(text) : tag.stringify(item, ...rest)
    },
  }
}

function doubleQuoted(text: string): string {
  return JSON.stringify(text).replace(unprintable, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
