import { describe, expect, it } from 'vitest'
import { resources } from '../../../client/resources.js'
import { pod, rejection, setUp } from '../../testdata/admission.js'
import { FakeAccess } from '../../testdata/fake-access.js'

describe('PodSecurity', () => {
  const labelled = (access: FakeAccess, labels: Record<string, string>) =>
    access.add(resources.namespaces, { metadata: { name: 'ns', labels } })
  const privileged = { containers: [{ name: 'c', image: 'i', securityContext: { privileged: true } }] }

  it('rejects at the enforce level and warns at the warn level', async () => {
    const { admit, access, warnings } = setUp()
    labelled(access, { 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/warn': 'restricted' })
    expect(await rejection(admit({ object: pod(privileged) }))).toBe(
      '403 pods "p" is forbidden: violates PodSecurity "baseline:latest": privileged (container "c" must not set securityContext.privileged=true)',
    )
    await admit({ object: pod() })
    expect(warnings).toHaveLength(1)
    expect(warnings[0]).toMatch(
      /^would violate PodSecurity "restricted:latest": allowPrivilegeEscalation != false \(container "c" must set/,
    )
    await admit({ resource: resources.deployments, object: { metadata: { name: 'd' }, spec: { template: pod(privileged) } } })
    expect(warnings).toHaveLength(2)
  })

  it('warns about pod templates at the enforce level unless a warn level is set', async () => {
    const { admit, access, warnings } = setUp()
    const make = () => admit({ resource: resources.deployments, object: { metadata: { name: 'd' }, spec: { template: pod(privileged) } } })
    labelled(access, { 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/enforce-version': 'v1.30' })
    await make()
    expect(warnings).toEqual([expect.stringContaining('"baseline:v1.30"')])
    labelled(access, { 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/warn': 'privileged' })
    await make()
    expect(warnings).toHaveLength(1)
  })

  it('lets a pod that meets the restricted level pass', async () => {
    const { admit, access } = setUp()
    labelled(access, { 'pod-security.kubernetes.io/enforce': 'restricted' })
    const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } }
    await admit({
      object: pod({
        securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
        containers: [{ name: 'c', image: 'i', securityContext }],
      }),
    })
    expect(await rejection(admit({ object: pod({ hostNetwork: true, volumes: [{ name: 'v', hostPath: { path: '/' } }] }) }))).toMatch(
      /host namespaces \(hostNetwork=true\), .*restricted volume types \(volume "v" uses restricted volume type "hostPath"\)/,
    )
  })

  it('allows label changes on a running pod at any level', async () => {
    const { admit, access } = setUp()
    labelled(access, { 'pod-security.kubernetes.io/enforce': 'baseline' })
    await admit({ operation: 'UPDATE', object: pod(privileged, { labels: { x: 'y' } }), old: pod(privileged) })
  })

  it('rejects invalid namespace labels', async () => {
    const { admit } = setUp()
    const labels = { 'pod-security.kubernetes.io/enforce': 'strict', 'pod-security.kubernetes.io/warn-version': 'v0.x' }
    expect(await rejection(admit({ resource: resources.namespaces, object: { metadata: { name: 'n', labels } } }))).toMatch(
      /^422 Namespace "n" is invalid/,
    )
  })
})
