import { writeYaml } from '../../api/codec/yaml/write-yaml.js'

/** Formats YAML as kubeadm does, with sorted keys and no aliases. Strings that YAML 1.1 would read as timestamps or booleans are quoted. */
export function yamlDocuments(documents: readonly object[]): string {
  return documents.map((document) => writeYaml(document, { sortKeys: true })).join('---\n')
}
