import { delimiter, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { localContext } from '../local/context.js'
import { kubectlTargetOf } from './target.js'

test.each([
  [undefined, undefined],
  ['prod.yaml', resolve('prod.yaml')],
  [`a.yaml${delimiter}b.yaml`, undefined],
])('commands name the diagnosed context with KUBECONFIG=%s', async (kubeconfigVariable, kubeconfig) => {
  expect(await kubectlTargetOf({ ...localContext(), kubeconfigVariable }, {}, { name: 'prod' })).toEqual({ kubeconfig, context: 'prod' })
})
