/** Reads and replaces single values in the text of a kubeconfig, and keeps the rest of the text as the user wrote it. */
import { isRecord } from '../../base/record.js'
import { kubeconfigData } from '../../client/kubeconfig/config.js'
import { editKubeconfig } from '../../client/kubeconfig/edit-text.js'

const source = 'the kubeconfig'
const entryKinds = {
  server: 'cluster',
  'certificate-authority-data': 'cluster',
  'client-certificate-data': 'user',
  'client-key-data': 'user',
} as const
type Field = keyof typeof entryKinds

/** Returns the field's value in each entry that has it. Text that does not parse has no entries. */
export function fieldValues(text: string, field: Field): string[] {
  try {
    return entriesWith(kubeconfigData(text, source), field).map((entry) => entry[field] as string)
  } catch {
    return []
  }
}

/** Returns the text with the field changed in each entry that has it. Throws QuorateError if the text cannot be parsed or edited. */
export function replaceField(text: string, field: Field, change: (value: string) => string): string {
  const data = kubeconfigData(text, source)
  for (const entry of entriesWith(data, field)) entry[field] = change(entry[field] as string)
  return editKubeconfig(text, data, { source, aliasesFollow: true })
}

function entriesWith(data: Record<string, unknown>, field: Field): Record<string, unknown>[] {
  const kind = entryKinds[field]
  return [data[`${kind}s`]]
    .flat()
    .filter(isRecord)
    .map((entry) => entry[kind])
    .filter(isRecord)
    .filter((entry) => typeof entry[field] === 'string')
}
