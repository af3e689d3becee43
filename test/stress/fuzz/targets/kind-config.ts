/** kind configuration files: an accepted file has no field without a value, and its subnets are reviewed without an exception. */
import assert from 'node:assert/strict'
import { QuorateError } from '../../../../src/base/errors.js'
import { parseKindConfig } from '../../../../src/local/config/kind/config-file.js'
import { networkingOf } from '../../../../src/local/config/kind/networking.js'
import { argsOf, mergedFields, patchFields } from '../../../../src/local/config/kind/patches.js'
import { Review } from '../../../../src/local/config/kind/review.js'
import { joined, oneOf, sequence } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const patch = sequence('"{kind: ', oneOf('InitConfiguration null'), ', apiServer: {extraArgs: ', oneOf('{v:} [{name}] [1] x ~'), '}}"')
const node = sequence(
  '{role: ',
  oneOf('worker control-plane ~'),
  ', labels: {a: ',
  oneOf('b 1.10 ~'),
  '}, kubeadmConfigPatches: [',
  patch,
  ']}',
)
const subnet = oneOf('10.1.0.0/16 10.0.0.0/8 fd00::/56 ~ 10.1.0.1')

export const target: Target = {
  run(bytes) {
    const config = attempt(QuorateError, () => parseKindConfig(bytes.toString(), 'kind.yaml'))
    if (config === rejected) return
    JSON.stringify(config, (_, value) => {
      assert.notEqual(value, null)
      return value
    })
    const review = new Review('sim')
    assert.match(networkingOf(config.networking ?? {}, 3, review).podSubnet, /^[\d.]+\/\d+$/)
    for (const each of [config, ...(config.nodes ?? [])]) argsOf(mergedFields(patchFields(each, '', review), review), review)
  },
  valid: sequence(
    'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [',
    joined(node, ', ', 3),
    ']\nnetworking:\n  podSubnet: ',
    subnet,
  ),
}
