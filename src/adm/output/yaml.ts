import { writeYaml } from '../../api/codec/yaml/write-yaml.js'

/**
 * Documents as Go's marshaller writes them, which is how kubeadm's users know them: keys in order, no aliases, and quotes around what a
 * reader of YAML 1.1 would take for a time or a truth.
 */
export function yamlDocuments(documents: readonly object[]): string {
  return documents.map((document) => writeYaml(document, { sortKeys: true })).join('---\n')
}
