import { expect, it } from 'vitest'
import { ignoredStoredSettings } from '../kind/stored-settings.js'
import { withCurrentArgs } from './current-args.js'

it('drops the stored gates that a component no longer accepts', () => {
  const args = [{ name: 'feature-gates', value: 'HPAScaleToZero=false,NodeSwap=true,APIServerIdentity=false' }]
  expect(withCurrentArgs({ components: { 'kube-apiserver': { args } } }).components).toEqual({
    'kube-apiserver': { args: [{ name: 'feature-gates', value: 'APIServerIdentity=false' }] },
  })
})

it('names such a gate together with the other settings without effect', async () => {
  const args = [
    { name: 'feature-gates', value: 'HPAScaleToZero=false' },
    { name: 'runtime-config', value: 'api/all=true' },
  ]
  const ignored = await ignoredStoredSettings({ components: { 'kube-apiserver': { args } } }, [], 'sim')
  expect(ignored.map(({ field }) => field)).toEqual(args.map(({ name, value }) => `--${name}=${value} of kube-apiserver`))
})
