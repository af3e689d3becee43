/** Validates each node's kubelet as kind would configure it, because flags and fields that are valid alone can be invalid together. */
import { checkArgs } from '../../../component-base/components/check-args.js'
import { configurationErrors } from '../../../components/kubelet/config-sources.js'
import { kubeletFields } from '../../../kubelet/configuration/kubelet-fields.js'
import { type Document, merged, readFields } from '../../../kubelet/configuration/read.js'
import type { Arg } from '../layout/settings.js'
import { generatedDocument } from './kubeadm-documents.js'
import type { PatchField } from './patches.js'
import type { Review } from './review.js'

/** `fields` are those of the KubeletConfiguration patches. A field or flag that cannot be parsed has its own message, and is left out. */
export async function validateKubelets(fields: readonly PatchField[], review: Review): Promise<void> {
  if (review.exists || review.isUpstream('kubelet')) return
  const readable = fields
    .map(({ path, value }) => ({ [path]: value }))
    .filter((each) => readFields(kubeletFields, each).errors.length === 0)
  const document = readable.reduce<Document>(merged, generatedDocument('KubeletConfiguration', {}) as Document)
  for (const [node, args] of review.kubeletArgs) {
    if (readable.length + args.length === 0) continue
    const place = args.length > 0 ? `the kubelet of ${node}` : 'the KubeletConfiguration patches'
    for (const error of await errorsWith(document, args)) review.reject(place, error)
  }
}

async function errorsWith(document: Document, args: readonly Arg[]): Promise<string[]> {
  const parsed: Arg[] = []
  for (const arg of args) if ((await checkArgs('kubelet', [arg])).errors.length === 0) parsed.push(arg)
  const { flags, definitions } = await checkArgs('kubelet', parsed)
  return configurationErrors(document, flags, definitions)
}
