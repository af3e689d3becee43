import { describe, expect, it } from 'vitest'
import { kubeadmFacts } from '../adm/testdata/kubeadm-facts.js'
import type { UnknownObject } from '../api/object.js'
import { resources } from '../client/resources.js'
import { testApiServer } from '../client/testdata/api-server.js'
import { corefile, dnsManifests, dnsServiceIp } from './manifests.js'
import { parseCorefile } from './corefile/corefile.js'
import { implementedPlugins } from './plugins/registry.js'

const options = { serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local', tag: 'v1' }

describe("the cluster's DNS objects", () => {
  it("match kubeadm's except for the image and the startup probe", () => {
    const theirs = kubeadmFacts('addons')
    for (const ours of dnsManifests(options)) {
      const same = theirs[`${ours.kind}/${ours.metadata.name}`]
      const wanted = JSON.parse(JSON.stringify(same).replace(/registry[^"]*coredns:[^"]*/, 'quorate/coredns:v1')) as UnknownObject
      delete wanted.metadata.resourceVersion
      expect(JSON.parse(JSON.stringify(ours, (key, value: unknown) => (key === 'startupProbe' ? undefined : value)))).toEqual(wanted)
    }
  })

  it('are accepted by an API server', async () => {
    const api = await testApiServer()
    const of: Readonly<Record<string, keyof typeof resources>> = {
      ServiceAccount: 'serviceAccounts',
      ClusterRole: 'clusterRoles',
      ClusterRoleBinding: 'clusterRoleBindings',
      ConfigMap: 'configMaps',
      Service: 'services',
      Deployment: 'deployments',
    }
    for (const object of dnsManifests(options)) {
      const resource = api.client.resource<UnknownObject>(resources[of[object.kind ?? ''] as keyof typeof resources])
      const made = await resource.create(object, { fieldValidation: 'Strict' })
      if (object.kind === 'Service') expect(made.spec).toMatchObject({ clusterIP: '10.96.0.10' })
    }
    await api.stop()
  })

  it('have a Corefile that uses only implemented plugins', () => {
    const [block] = parseCorefile({
      file: 'f',
      text: corefile('cluster.local'),
      environment: () => undefined,
      port: 53,
      readFiles: () => [],
    })
    for (const { name } of block?.directives ?? []) expect(implementedPlugins).toContain(name)
  })

  it('have the tenth address of the first service network', () => {
    expect(dnsServiceIp('10.96.0.0/12')).toBe('10.96.0.10')
    expect(dnsServiceIp('fd00:10::/108,10.96.0.0/12')).toBe('fd00:10::a')
    expect(() => dnsServiceIp('10.0.0.0/29')).toThrow('is too small: the DNS Service uses its tenth address')
  })
})
