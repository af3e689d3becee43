/** Finds ServiceAccount keys with which an API server signs tokens that the others, or the same one, cannot verify. */
import type { KeyObject } from 'node:crypto'
import { sh } from '../../../base/shell-word.js'
import { mostSupported } from '../control-plane/instances.js'
import { backUpIfPresent } from '../../checks/scripts.js'
import type { HostPki, TokenKeys } from './inventory.js'
import { whyUnusable } from './pem-files.js'
import { fileText, type Problem } from './problem.js'
import { copyFiles } from './repairs.js'
import { nodesText, type Survey } from './survey.js'

const accepts = ({ accepted }: TokenKeys, key: KeyObject | undefined): boolean => accepted.some((each) => key?.equals(each))

/** Different signing keys are fine while every API server accepts all of them, as during a key rotation. */
export function tokenKeyProblems({ nodes }: Survey, node: HostPki): Problem[] {
  const own = node.tokenKeys
  if (!own) return []
  const all = nodes.flatMap(({ tokenKeys }) => tokenKeys ?? [])
  const signers = all.flatMap(({ signing }) => signing.keys.slice(0, 1))
  const usual = mostSupported(
    signers,
    (key) => signers.filter((each) => each.equals(key)).length + all.filter((each) => accepts(each, key)).length,
  )
  const holders = nodes.filter(
    ({ tokenKeys }) => tokenKeys !== own && usual && tokenKeys?.signing.keys[0]?.equals(usual) && accepts(tokenKeys, usual),
  )
  const { signing, verifying } = own
  const [key] = signing.keys
  const isOdd = !key || (usual && !key.equals(usual) && !all.every((each) => accepts(each, key)))
  if (!isOdd && accepts(own, usual)) return []
  const file = isOdd ? signing : verifying
  const others = nodesText(holders)
  const difference = others ? `differs from the key on ${others}` : `does not match ${fileText(node, isOdd ? verifying : signing)}`
  const { view } = node.host
  const derive = view.command(
    backUpIfPresent(view.shown(verifying.path)) +
      sh` && openssl pkey -in ${view.shown(signing.path)} -pubout -out ${view.shown(verifying.path)}`,
  )
  const alone = key ? 'Restore the original file from a backup, or derive sa.pub from sa.key.' : 'Restore the file from a backup.'
  return [
    {
      file,
      defect: file.keys[0] ? `${difference}, so ServiceAccount tokens are rejected` : whyUnusable(file, 'key'),
      evidence: ['each API server signs ServiceAccount tokens with sa.key and verifies them with sa.pub'],
      users: ['kube-apiserver', 'kube-controller-manager'],
      remedy: holders[0] ? `Copy sa.key and sa.pub from ${holders[0].host.node}.` : alone,
      fix: holders[0] ? [copyFiles(holders[0], node, ['sa.key', 'sa.pub'])] : key && [derive],
    },
  ]
}
