import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import { resources } from '../../../client/resources.js'
import { signingRequest } from '../../../pki/testdata/request.js'
import type { UserInfo } from '../../authn/authenticator.js'
import type { Authorizer } from '../../authz/authorizer.js'
import { pod, rejection, setUp } from '../../testdata/admission.js'

const kubelet: UserInfo = { name: 'system:node:n1', groups: ['system:nodes'] }

describe('NodeRestriction', () => {
  const node = (metadata: object, spec: object = {}) => ({ metadata: { name: 'n1', ...metadata }, spec })
  it('lets a kubelet write its own Node but not restricted labels and taints', async () => {
    const { admit } = setUp({ enable: ['NodeRestriction'] })
    const write = (object: object, old?: object) =>
      admit({ resource: resources.nodes, user: kubelet, object, ...(old ? { operation: 'UPDATE' as const, old } : {}) })
    await write(node({ labels: { 'kubernetes.io/hostname': 'n1', 'example.com/a': 'b', 'node.kubernetes.io/x': 'y' } }))
    for (const label of ['node-restriction.kubernetes.io/a', 'kubernetes.io/made-up', 'node-role.kubernetes.io/worker'])
      expect(await rejection(write(node({ labels: { [label]: '' } })))).toContain(`is not allowed to modify labels: ${label}`)
    expect(await rejection(write(node({ name: 'n2' })))).toMatch(/not allowed to modify node "n2"/)
    expect(await rejection(write(node({}, { taints: [] }), node({}, { taints: [{ key: 'k', effect: 'NoSchedule' }] })))).toMatch(
      /modify taints/,
    )
  })

  it('lets a kubelet create only its own mirror pods', async () => {
    const { admit, access } = setUp({ enable: ['NodeRestriction'] })
    access.add(resources.nodes, { metadata: { name: 'n1', uid: 'u1' } })
    const owner = { apiVersion: 'v1', kind: 'Node', name: 'n1', uid: 'u1', controller: true }
    const mirror = (owners: object[], spec: object = {}) =>
      admit({
        user: kubelet,
        object: pod({ nodeName: 'n1', ...spec }, { annotations: { 'kubernetes.io/config.mirror': 'h' }, ownerReferences: owners }),
      })
    await mirror([owner])
    expect(await rejection(mirror([]))).toMatch(/single owner reference/)
    expect(await rejection(mirror([{ ...owner, uid: 'u2' }]))).toMatch(/UID of its Node/)
    expect(await rejection(mirror([owner], { volumes: [{ name: 'v', configMap: { name: 'c' } }] }))).toMatch(/reference configmaps/)
    expect(await rejection(admit({ user: kubelet, object: pod({ nodeName: 'n1' }) }))).toMatch(/can only create mirror pods/)
  })

  it('lets a mirror pod have only volumes and claims that need no API object', async () => {
    const { admit, access } = setUp({ enable: ['NodeRestriction'] })
    access.add(resources.nodes, { metadata: { name: 'n1', uid: 'u1' } })
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'n1', uid: 'u1', controller: true }]
    const metadata = { annotations: { 'kubernetes.io/config.mirror': 'h' }, ownerReferences }
    const mirror = (spec: object) => admit({ user: kubelet, object: pod({ nodeName: 'n1', ...spec }, metadata) })
    const withVolume = (source: object) => mirror({ volumes: [{ name: 'v', ...source }] })
    await withVolume({ hostPath: { path: '/a' } })
    await withVolume({ projected: { sources: [{ downwardAPI: {} }] } })
    for (const [source, message] of [
      [{ csi: { driver: 'd' } }, 'csidrivers (via CSI volumes)'],
      [{ glusterfs: { endpoints: 'e', path: '/' } }, 'endpoints (via glusterFS volumes)'],
      [{ ephemeral: {} }, 'persistentvolumeclaims (via ephemeral volumes)'],
      [{ projected: { sources: [{}] } }, 'unknown source for projected volume'],
      [{}, 'unknown volume type'],
    ] as const)
      expect(await rejection(withVolume(source))).toContain(message)
    expect(await rejection(mirror({ resourceClaims: [{ name: 'c', resourceClaimTemplateName: 't' }] }))).toContain('resourceclaims')
  })

  it("requires a kubelet's own name in CSRs for the kubelet signers", async () => {
    const { admit } = setUp({ enable: ['NodeRestriction'] })
    const ask = async (commonName: string, signerName: string) =>
      admit({
        resource: resources.certificateSigningRequests,
        user: kubelet,
        object: { spec: { signerName, request: btoa(await signingRequest({ commonName })) } },
      })
    await ask('system:node:n1', 'kubernetes.io/kubelet-serving')
    await ask('other', 'example.com/a')
    expect(await rejection(ask('system:node:n2', 'kubernetes.io/kube-apiserver-client-kubelet'))).toMatch(/CN=system:node:n1/)
  })

  it("issues tokens only for a kubelet's own pods, and for audiences that the pod or RBAC allows", async () => {
    const authorizer: Authorizer = {
      name: 'role',
      authorize: ({ verb, resource }) => ({
        outcome: verb === 'request-serviceaccounts-token-audience' && resource?.resource === 'granted' ? 'allow' : 'no opinion',
        reason: '',
      }),
    }
    const { admit, access } = setUp({ enable: ['NodeRestriction'], authorizer })
    const volumes = [{ name: 't', projected: { sources: [{ serviceAccountToken: { audience: 'vault', path: 't' } }] } }]
    access.add(resources.pods, { metadata: { name: 'p', namespace: 'ns', uid: 'u' }, spec: { nodeName: 'n1', volumes } } as KubeObject)
    access.add(resources.pods, { metadata: { name: 'q', namespace: 'ns', uid: 'v' }, spec: { nodeName: 'n2', volumes } } as KubeObject)
    const token = (name: string, uid: string, audiences: string[]) =>
      admit({
        resource: resources.serviceAccounts,
        subresource: 'token',
        user: kubelet,
        name: 'default',
        object: { spec: { audiences, boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } } },
      })
    await token('p', 'u', ['vault'])
    await token('p', 'u', ['granted'])
    expect(await rejection(token('p', 'u', ['elsewhere']))).toMatch(/tokens for audience "elsewhere"/)
    expect(await rejection(token('p', 'u', ['vault', 'elsewhere']))).toMatch(/0 or 1 audiences/)
    expect(await rejection(token('q', 'v', ['vault']))).toMatch(/different node/)
  })

  it("issues a token that is bound to a kubelet's own Node only for a ServiceAccount that RBAC names", async () => {
    const authorizer: Authorizer = {
      name: 'role',
      authorize: ({ verb, resource }) => ({
        outcome: verb === 'request-node-bound-token' && resource?.name === 'granted' ? 'allow' : 'no opinion',
        reason: '',
      }),
    }
    const { admit } = setUp({ enable: ['NodeRestriction'], authorizer })
    const token = (account: string, ref: object = {}, audiences: string[] = []) =>
      admit({
        resource: resources.serviceAccounts,
        subresource: 'token',
        user: kubelet,
        name: account,
        object: { spec: { audiences, boundObjectRef: { apiVersion: 'v1', kind: 'Node', name: 'n1', ...ref } } },
      })
    await token('granted')
    expect(await rejection(token('default'))).toMatch(/not bound to a pod/)
    expect(await rejection(token('granted', { name: 'n2' }))).toMatch(/not bound to a pod/)
    expect(await rejection(token('granted', { kind: 'Secret' }))).toMatch(/not bound to a pod/)
    expect(await rejection(token('granted', {}, ['vault']))).toMatch(/not bound to a pod/)
  })

  it('lets an agent of the pod network change the status of only the Node in its token', async () => {
    const { admit } = setUp({ enable: ['NodeRestriction'] })
    const patch = (account: string, nodes: string[], subresource = 'status') => {
      const user = {
        name: `system:serviceaccount:kube-system:${account}`,
        groups: [],
        extra: { 'authentication.kubernetes.io/node-name': nodes },
      }
      const object = { metadata: { name: 'n1' } }
      return admit({ resource: resources.nodes, subresource, user, object, oldObject: object })
    }
    await patch('quorate-network', ['n1'])
    await patch('quorate-network', [])
    await patch('quorate-network', ['n2'], '')
    await patch('other', ['n2'])
    expect(await rejection(patch('quorate-network', ['n2']))).toMatch(/pod network of node "n2" is not allowed to modify node "n1"/)
  })
})
