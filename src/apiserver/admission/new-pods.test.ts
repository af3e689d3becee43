import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import { resources } from '../../client/resources.js'
import { pod, podOf, rejection, setUp } from '../testdata/admission.js'

describe('a new pod', () => {
  it('gets a ServiceAccount, a token, tolerations and a priority', async () => {
    const { admit } = setUp()
    const { spec } = podOf(await admit({ object: pod() }))
    expect(spec).toMatchObject({
      serviceAccountName: 'default',
      serviceAccount: 'default',
      priority: 0,
      preemptionPolicy: 'PreemptLowerPriority',
    })
    expect(spec?.volumes).toHaveLength(1)
    expect(spec?.volumes?.[0]?.name).toMatch(/^kube-api-access-[a-z0-9]{5}$/)
    expect(spec?.volumes?.[0]?.projected?.sources?.[0]).toEqual({ serviceAccountToken: { expirationSeconds: 3607, path: 'token' } })
    expect(spec?.containers[0]?.volumeMounts).toEqual([
      { name: spec?.volumes?.[0]?.name, readOnly: true, mountPath: '/var/run/secrets/kubernetes.io/serviceaccount' },
    ])
    expect(spec?.tolerations?.map(({ key, tolerationSeconds }) => [key, tolerationSeconds])).toEqual([
      ['node.kubernetes.io/not-ready', 300],
      ['node.kubernetes.io/unreachable', 300],
    ])
  })

  it('is rejected if its ServiceAccount, PriorityClass, RuntimeClass or namespace is missing', async () => {
    const { admit, access } = setUp()
    expect(await rejection(admit({ object: pod({ serviceAccountName: 'none' }) }))).toBe(
      '403 pods "p" is forbidden: error looking up service account ns/none: serviceaccount "none" not found',
    )
    expect(await rejection(admit({ object: pod({ priorityClassName: 'none' }) }))).toMatch(/no PriorityClass with name none was found/)
    expect(await rejection(admit({ object: pod({ runtimeClassName: 'none' }) }))).toMatch(/RuntimeClass "none" not found/)
    // The error uses generateName if the pod has no name yet.
    const unnamed = { ...pod({ serviceAccountName: 'none' }), metadata: { generateName: 'p-' } }
    expect(await rejection(admit({ object: unnamed }))).toMatch(/^403 pods "p-" is forbidden/)
    await access.client.resource(resources.namespaces).delete('', 'ns')
    expect(await rejection(admit({ object: pod() }))).toBe('404 namespaces "ns" not found')
    access.add(resources.namespaces, { metadata: { name: 'ns', deletionTimestamp: '2026-01-01T00:00:00Z' } })
    expect(await rejection(admit({ object: pod() }))).toMatch(/^403 .*because it is being terminated$/)
  })

  it('gets no token volume if it disables automounting or has its own mount', async () => {
    const { admit } = setUp()
    expect(podOf(await admit({ object: pod({ automountServiceAccountToken: false }) })).spec?.volumes).toBeUndefined()
    const own = { name: 'mine', mountPath: '/var/run/secrets/kubernetes.io/serviceaccount' }
    const kept = podOf(await admit({ object: pod({ containers: [{ name: 'c', image: 'i', volumeMounts: [own] }] }) }))
    expect(kept.spec?.volumes).toBeUndefined()
  })

  it("can use only its ServiceAccount's Secrets if mountable secrets are enforced", async () => {
    const { admit, access } = setUp()
    access.add(resources.serviceAccounts, {
      metadata: { name: 'strict', namespace: 'ns', annotations: { 'kubernetes.io/enforce-mountable-secrets': 'true' } },
      secrets: [{ name: 'mine' }],
      imagePullSecrets: [{ name: 'pull' }],
    } as KubeObject)
    const using = (spec: object) => admit({ object: pod({ serviceAccountName: 'strict', ...spec }) })
    const volume = (secretName: string) => ({ volumes: [{ name: 'v', secret: { secretName } }] })
    const variables = (name: string) => ({ containers: [{ name: 'c', image: 'i', envFrom: [{ secretRef: { name } }] }] })
    await using(volume('mine'))
    await using(variables('mine'))
    const projected = (name: string) => ({ volumes: [{ name: 'v', projected: { sources: [{ secret: { name } }] } }] })
    await using({ ...projected('mine'), imagePullSecrets: [{ name: 'pull' }] })
    for (const other of [volume('pull'), variables('other'), projected('other'), { imagePullSecrets: [{ name: 'mine' }] }])
      expect(await rejection(using(other))).toMatch(/^403 .*service account strict does not reference/)

    const old = pod({ serviceAccountName: 'strict', ...volume('earlier') })
    const debug = (name: string) => {
      const object = pod({ serviceAccountName: 'strict', ...volume('earlier'), ephemeralContainers: variables(name).containers })
      return admit({ operation: 'UPDATE', subresource: 'ephemeralcontainers', object, old })
    }
    await debug('earlier')
    expect(await rejection(debug('other'))).toContain('pod references secrets ["other"]')
  })

  it('gets overhead, selector and tolerations of its runtime class', async () => {
    const { admit, access } = setUp()
    const scheduling = { nodeSelector: { sandbox: 'yes' }, tolerations: [{ key: 'sandbox', operator: 'Exists' }] }
    access.add(resources.runtimeClasses, {
      metadata: { name: 'rc' },
      handler: 'h',
      overhead: { podFixed: { cpu: '50m' } },
      scheduling,
    } as KubeObject)
    const { spec } = podOf(await admit({ object: pod({ runtimeClassName: 'rc', overhead: { cpu: '0.05' } }) }))
    expect(spec).toMatchObject({ overhead: { cpu: '50m' }, nodeSelector: { sandbox: 'yes' } })
    expect(await rejection(admit({ object: pod({ runtimeClassName: 'rc', overhead: { cpu: '1' } }) }))).toMatch(/doesn't match/)
    expect(await rejection(admit({ object: pod({ overhead: { cpu: '1' } }) }))).toMatch(/without corresponding RuntimeClass/)
  })
})
