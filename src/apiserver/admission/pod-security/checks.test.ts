import { describe, expect, it } from 'vitest'
import type { Container, PodSpec } from '../../../api/types/core-v1.js'
import { type Level, violations } from './checks.js'

const restricted: NonNullable<Container['securityContext']> = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  runAsNonRoot: true,
  seccompProfile: { type: 'RuntimeDefault' },
}
const titles = (level: Level, spec: Partial<PodSpec>, own = restricted, minor?: number) =>
  violations(level, { metadata: {}, spec: { containers: [{ name: 'c', image: 'i', securityContext: own }], ...spec } }, minor).map(
    (text) => text.split(' (')[0],
  )

describe('Pod Security Standards', () => {
  it('follow the version that the namespace specifies', () => {
    const sysctls = { securityContext: { sysctls: [{ name: 'net.ipv4.tcp_rmem', value: '1' }] } }
    expect(titles('baseline', sysctls)).toEqual([])
    expect(titles('baseline', sysctls, restricted, 31)).toEqual(['forbidden sysctls'])
    const { capabilities: _, ...open } = restricted
    expect(titles('restricted', {}, open)).toEqual(['unrestricted capabilities'])
    expect(titles('restricted', {}, open, 21)).toEqual([])
  })

  it('allow root in a user namespace (KEP-127)', () => {
    const root = { ...restricted, runAsNonRoot: false, runAsUser: 0 }
    expect(titles('restricted', {}, root)).toEqual(['runAsNonRoot != true', 'runAsUser=0'])
    expect(titles('restricted', { securityContext: { runAsNonRoot: false } })).toEqual(['runAsNonRoot != true'])
    expect(titles('restricted', { hostUsers: false }, root)).toEqual([])
    expect(titles('baseline', { hostUsers: false }, { procMount: 'Unmasked' })).toEqual([])
  })

  it('name the violating containers, and report only the strictest of overlapping checks', () => {
    const containers = ['a', 'b'].map((name) => ({
      name,
      image: 'i',
      securityContext: { ...restricted, capabilities: { drop: ['ALL'], add: ['SYS_ADMIN'] } },
    }))
    const volumes = [{ name: 'root', hostPath: { path: '/' } }]
    const pod = { metadata: {}, spec: { containers, volumes, securityContext: { seLinuxOptions: { type: 'x', user: 'u' } } } }
    const labels = 'seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type "x"; user may not be set)'
    expect(violations('baseline', pod)).toEqual([
      'non-default capabilities (containers "a", "b" must not include "SYS_ADMIN" in securityContext.capabilities.add)',
      'hostPath volumes (volume "root")',
      labels,
    ])
    expect(violations('restricted', pod)).toEqual([
      labels,
      'unrestricted capabilities (containers "a", "b" must not include "SYS_ADMIN" in securityContext.capabilities.add)',
      'restricted volume types (volume "root" uses restricted volume type "hostPath")',
    ])
  })
})
