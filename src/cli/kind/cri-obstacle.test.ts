import { expect, it } from 'vitest'
import { engineOnlySetting } from './cri-obstacle.js'

it.each([
  [{}, {}, undefined],
  [{ featureGates: { Typo: true } }, {}, undefined],
  [{ nodes: [{ role: 'master' }] }, {}, undefined],
  [{ nodes: [{}, { role: 'worker' }, { role: 'worker' }] }, {}, 'it cannot honor the number of workers in nodes'],
  [{ networking: { disableDefaultCNI: true } }, {}, 'it cannot honor networking.disableDefaultCNI'],
  [{}, { KIND_EXPERIMENTAL_DOCKER_NETWORK: 'job' }, 'it cannot honor KIND_EXPERIMENTAL_DOCKER_NETWORK'],
])('the file %j with the variables %j has the obstacle %s', async (config, env, obstacle) => {
  expect(await engineOnlySetting({ config, source: 'f.yaml' }, env)).toBe(obstacle)
})
