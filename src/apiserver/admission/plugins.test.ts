import { describe, expect, it } from 'vitest'
import { setUp } from '../testdata/admission.js'
import { buildAdmission } from './plugins.js'

describe('the admission chain', () => {
  it('keeps the upstream order and rejects unknown plugin names', () => {
    const { deps } = setUp()
    const names = buildAdmission(deps, { enable: ['NodeRestriction'], disable: ['PodSecurity'] }).map((plugin) => plugin.name)
    expect(names.slice(0, 4)).toEqual(['NamespaceLifecycle', 'LimitRanger', 'ServiceAccount', 'NodeRestriction'])
    expect(names).not.toContain('PodSecurity')
    expect(names.at(-1)).toBe('ResourceQuota')
    expect(() => buildAdmission(deps, { enable: ['Nonsense'] })).toThrow(/unknown admission plugin "Nonsense"/)
    expect(() => buildAdmission(deps, { enable: ['Priority'], disable: ['Priority'] })).toThrow(/both/)
  })
})
