/** -o of those commands that kubeadm has too. */
import { Option } from 'commander'
import { parseDocument, visit } from 'yaml'
import type { OutputObject } from '../../adm/output/objects.js'
import { yamlDocuments } from '../../adm/output/yaml.js'
import { escapeText } from '../../base/terminal-text.js'

export type OutputFormat = 'text' | 'json' | 'yaml'

export function formatOption(): Option {
  return new Option('-o, --output <format>', 'text for people; json or yaml for scripts').choices(['text', 'json', 'yaml']).default('text')
}

/** One document each, as kubeadm prints them: JSON one after another, YAML with a line between. */
export function objectsText(objects: readonly OutputObject[], format: 'json' | 'yaml'): string {
  if (format === 'json') return objects.map((object) => `${escapeText(JSON.stringify(object, undefined, 4))}\n`).join('')
  return objects.map((object) => printableYaml(yamlDocuments([object]))).join('---\n')
}

/** Only a double-quoted scalar can hold an escape, so scalars with control characters are rewritten in that style. */
function printableYaml(text: string): string {
  if (escapeText(text) === text) return text
  const document = parseDocument(text, { schema: 'failsafe' })
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === 'string' && escapeText(scalar.value) !== scalar.value) scalar.type = 'QUOTE_DOUBLE'
    },
  })
  return escapeText(document.toString({ lineWidth: 0, indentSeq: false }))
}
