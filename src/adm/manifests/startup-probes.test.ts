import { expect, test } from 'vitest'
import type { Container } from '../../api/types/core-v1.js'
import { isRecord } from '../../base/record.js'
import { hostPathManifests } from '../../controllers/host-path-provisioner/manifests.js'
import { dnsManifests } from '../../dns/manifests.js'
import { metricsServerManifests } from '../../metrics-server/manifests.js'
import { networkManifests } from '../../network/manifests.js'
import { kubeProxyManifests } from '../../proxy/manifests.js'
import { loadBalancerPod, virtualIpPod } from '../endpoint/manifests.js'

function containersIn(value: unknown): Container[] {
  if (Array.isArray(value)) return value.flatMap(containersIn)
  return isRecord(value) ? ((value.containers as Container[] | undefined) ?? containersIn(Object.values(value))) : []
}

test('no liveness probe can kill an addon that is still starting', () => {
  const [image, server, caFile] = ['image', 'https://10.0.0.1:6443', '/ca.crt']
  const containers = containersIn([
    dnsManifests({ serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local', tag: 'v1' }),
    networkManifests({ image, server, backend: 'vxlan', hostPid: true }),
    kubeProxyManifests({ image, server, clusterCidr: '', config: {} }),
    metricsServerManifests(image),
    hostPathManifests({ image, helperImage: image, path: '/data' }),
    loadBalancerPod({ caFile, firstServer: '10.0.0.1:6443' }),
    virtualIpPod({ address: '10.0.0.2', caFile, nodeName: 'cp-1' }),
  ])
  expect(containers).toHaveLength(7)
  for (const { name, livenessProbe: live, startupProbe: startup } of containers)
    expect(startup?.httpGet ?? startup?.tcpSocket, name).toEqual(live?.httpGet ?? live?.tcpSocket)
})
