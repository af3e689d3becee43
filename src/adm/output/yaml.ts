import { Document, visit } from 'yaml'
import { escapeText } from '../../base/terminal-text.js'

/**
 * Documents as Go's marshaller writes them, which is how kubeadm's users know them: keys in order, no aliases, and quotes around what a
 * reader of YAML 1.1 would take for a time or a truth.
 */
export function yamlDocuments(documents: readonly object[]): string {
  const style = { schema: 'yaml-1.1', aliasDuplicateObjects: false, lineWidth: 0, sortMapEntries: true, indentSeq: false } as const
  return documents
    .map((value) => printable(new Document(value, style)).toString(style))
    .map(escapeText)
    .join('---\n')
}

/** Only a double-quoted scalar can hold an escape, and a control character must be escaped before a terminal shows it. */
function printable(document: Document): Document {
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === 'string' && escapeText(scalar.value) !== scalar.value) scalar.type = 'QUOTE_DOUBLE'
    },
  })
  return document
}
