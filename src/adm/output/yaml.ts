import { stringify } from 'yaml'

/**
 * Documents as Go's marshaller writes them, which is how kubeadm's users know them: keys in order, no aliases, and quotes around what a
 * reader of YAML 1.1 would take for a time or a truth.
 */
export function yamlDocuments(documents: readonly object[]): string {
  const style = { schema: 'yaml-1.1', aliasDuplicateObjects: false, lineWidth: 0, sortMapEntries: true, indentSeq: false } as const
  return documents.map((document) => stringify(document, style)).join('---\n')
}
