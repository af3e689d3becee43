import { expect, it, vi } from 'vitest'
import { labFlagsOf } from './lab-variables.js'

const compact = { QUORATE_KIND_CONTROL_PLANE: 'compact' }

it('reads the variables, and rejects unknown values', () => {
  const read = (env: NodeJS.ProcessEnv) => labFlagsOf({}, env, vi.fn())
  expect(read({ ...compact, QUORATE_KIND_ALLOW_KERNEL_MODULES: '1' })).toEqual({ controlPlane: 'compact', allowKernelModules: true })
  expect(read({ QUORATE_KIND_CONTROL_PLANE: '', QUORATE_KIND_ALLOW_KERNEL_MODULES: 'false' })).toEqual({})
  expect(() => read({ QUORATE_KIND_CONTROL_PLANE: '3' })).toThrow('unknown value')
  expect(() => read({ QUORATE_KIND_ALLOW_KERNEL_MODULES: 'no' })).toThrow('unknown value')
})

it('yields to a runtime or distribution without compact nodes, and warns', () => {
  const warn = vi.fn()
  expect(labFlagsOf({ runtime: 'sim' }, compact, warn)).toEqual({})
  expect(labFlagsOf({ kubernetesVersion: '1.34' }, compact, warn)).toEqual({})
  expect(warn).toHaveBeenCalledTimes(2)
})
