/** The -o flag of the kubeadm-style commands. */
import { Option } from 'commander'
import type { OutputObject } from '../../adm/output/objects.js'
import { yamlDocuments } from '../../adm/output/yaml.js'
import { escapeText } from '../../base/terminal-text.js'
import { type Warning, warningLine } from '../../base/warning.js'

export type OutputFormat = 'text' | 'json' | 'yaml'

export function formatOption(): Option {
  return new Option('-o, --output <format>', 'Output format').choices(['text', 'json', 'yaml']).default('text')
}

/** Formats each object as a separate JSON or YAML document, as kubeadm does. */
export function objectsText(objects: readonly OutputObject[], format: 'json' | 'yaml'): string {
  if (format === 'json') return objects.map((object) => `${escapeText(JSON.stringify(object, undefined, 4))}\n`).join('')
  return yamlDocuments(objects)
}

export function printWarning(text: Warning): void {
  console.error(warningLine(text))
}
