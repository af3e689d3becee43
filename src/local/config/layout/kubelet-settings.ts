import { QuorateError } from '../../../base/errors.js'
import { checkArgs } from '../../../component-base/components/check-args.js'
import { kubeletArgsOf, type NodeSettings } from './settings.js'

/** Throws QuorateError for settings that only a simulated worker can have, because any other node has a kubelet of its own. */
export async function checkKubeletSettings(settings: NodeSettings = {}): Promise<void> {
  if (settings.capacity)
    throw new QuorateError('BadUsage', '--capacity works only for simulated workers, because other nodes measure their capacity', {
      remedy: 'Omit --capacity.',
    })
  const [error] = (await checkArgs('kubelet', kubeletArgsOf(settings))).errors
  if (error)
    throw new QuorateError('BadUsage', `the kubelet of the new node would reject --label: ${error}`, {
      remedy: 'Add the node without this label, and then set it with `kubectl label node`.',
    })
}
