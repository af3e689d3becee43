import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

describe('a resize of volumes', () => {
  const pod = (...volumes: object[]) => ({ spec: { containers: [{ name: 'c', image: 'i' }], volumes } })
  const memory = (more: object = { sizeLimit: '1Gi' }) => ({ name: 'memory', emptyDir: { medium: 'Memory', ...more } })
  const disk = (sizeLimit = '1Gi') => ({ name: 'disk', emptyDir: { sizeLimit } })
  testValidation(
    '/pods',
    [
      ['a larger memory-backed volume', pod(memory({ sizeLimit: '2Gi' }), disk())],
      ['no size limit', pod(memory({}), disk())],
      ['the same size in another form', pod(memory(), disk('1073741824'))],
      ['a larger volume on disk', pod(memory(), disk('2Gi')), 'Forbidden spec.volumes[1].emptyDir.sizeLimit'],
      ['another mode', pod(memory({ mode: 0o700 }), disk()), 'Forbidden spec.volumes[0]'],
      ['a removed volume', pod(memory()), 'Forbidden spec.volumes'],
      ['another order', pod(disk(), memory()), 'Forbidden spec.volumes[0].name', 'Forbidden spec.volumes[1].name'],
    ],
    pod(memory(), disk()),
    'resize',
  )
})

describe('a resize with an invalid pod-level resource', () => {
  const spec = { containers: [{ name: 'c', image: 'i' }] }
  const resized = { spec: { ...spec, resources: { limits: { 'ephemeral-storage': '1Gi' } } } }
  testValidation('/pods', [['has only that error', resized, 'NotSupported spec.resources.limits[ephemeral-storage]']], { spec }, 'resize')
})
