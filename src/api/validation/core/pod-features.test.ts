import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const pod = (container: object, spec: object = {}) => ({ spec: { containers: [{ name: 'c', image: 'i', ...container }], ...spec } })
const first = 'spec.containers[0]'

describe('stop signals', () => {
  const stopped = (stopSignal: string, os?: string) => pod({ lifecycle: { stopSignal } }, os ? { os: { name: os } } : {})
  const path = `${first}.lifecycle.stopSignal`
  testValidation('/pods', [
    ['a real-time signal on Linux', stopped('SIGRTMIN+3', 'linux')],
    ['an unknown signal', stopped('TERM', 'linux'), `NotSupported ${path}`],
    ['SIGKILL on Windows', stopped('SIGKILL', 'windows')],
    ['SIGUSR1 on Windows', stopped('SIGUSR1', 'windows'), `NotSupported ${path}`],
    ['no operating system', stopped('SIGTERM'), `Forbidden ${path}`],
  ])
})

describe('probe protocols', () => {
  const http = (more: object) => pod({ livenessProbe: { httpGet: { port: 80, ...more } } })
  const grpc = (mode: string) => pod({ livenessProbe: { grpc: { port: 80, mode } } })
  const path = `${first}.livenessProbe`
  testValidation('/pods', [
    ['h2c', http({ protocol: 'HTTP2' })],
    ['HTTP1 with TLS and a host', http({ protocol: 'HTTP1', scheme: 'HTTPS', host: 'h' })],
    ['HTTP2 with TLS', http({ protocol: 'HTTP2', scheme: 'HTTPS' }), `Invalid ${path}.httpGet.protocol`],
    ['HTTP2 with a host', http({ protocol: 'HTTP2', host: 'h' }), `Invalid ${path}.httpGet.host`],
    ['an unknown protocol', http({ protocol: 'HTTP3' }), `NotSupported ${path}.httpGet.protocol`],
    ['gRPC with TLS', grpc('TLS')],
    ['an unknown gRPC mode', grpc('tls'), `NotSupported ${path}.grpc.mode`],
  ])
})

describe('modes and owners of volumes', () => {
  const volume = (source: object) => pod({}, { serviceAccountName: 's', volumes: [{ name: 'v', ...source }] })
  const projected = (source: object) => volume({ projected: { sources: [source] } })
  const items = (user: number) => [{ key: 'k', path: 'k', user }]
  const file = { path: 'n', fieldRef: { fieldPath: 'metadata.name' } }
  const certificate = { signerName: 'example.com/s', keyType: 'ED25519', credentialBundlePath: 'c' }
  const owned: Readonly<Record<string, (user: number) => object>> = {
    'secret.defaultUser': (defaultUser) => volume({ secret: { secretName: 's', defaultUser } }),
    'configMap.items[0].user': (user) => volume({ configMap: { name: 'c', items: items(user) } }),
    'downwardAPI.defaultUser': (defaultUser) => volume({ downwardAPI: { defaultUser } }),
    'downwardAPI.user': (user) => volume({ downwardAPI: { items: [{ ...file, user }] } }),
    'projected.defaultUser': (defaultUser) => volume({ projected: { defaultUser } }),
    'projected.sources[0].serviceAccountToken.user': (user) => projected({ serviceAccountToken: { path: 't', user } }),
    'projected.sources[0].clusterTrustBundle.user': (user) => projected({ clusterTrustBundle: { name: 'b', path: 'b', user } }),
    'projected.sources[0].podCertificate.user': (user) => projected({ podCertificate: { ...certificate, user } }),
  }
  for (const [path, ownedBy] of Object.entries(owned))
    testValidation('/pods', [
      [`the largest ${path}`, ownedBy(2 ** 31 - 1)],
      [`a negative ${path}`, ownedBy(-1), `Invalid spec.volumes[0].${path}`],
    ])
  testValidation('/pods', [
    ['a sticky emptyDir', volume({ emptyDir: { mode: 0o1777 } })],
    ['a setgid emptyDir', volume({ emptyDir: { mode: 0o2000 } }), 'Invalid spec.volumes[0].emptyDir.mode'],
    ['a negative mode', volume({ emptyDir: { mode: -1 } }), 'Invalid spec.volumes[0].emptyDir.mode'],
  ])
})

describe('the limits of init containers', () => {
  const limited = (cpu: string, image = 'i') =>
    pod({ image }, { resources: { limits: { cpu: '2' } }, initContainers: [{ name: 'i', image: 'i', resources: { limits: { cpu } } }] })
  testValidation('/pods', [
    ["equal to the pod's", limited('2')],
    ["above the pod's", limited('3'), 'Invalid spec.initContainers[0].resources.limits[cpu]'],
  ])
  testValidation('/pods', [["above the pod's in the stored object too", limited('3', 'new')]], limited('3'))
})

describe('features that are off', () => {
  const seccomp = (seccompProfile: object) => pod({}, { securityContext: { seccompProfile } })
  const oci = { ref: `example.com/profile@sha256:${'a'.repeat(64)}` }
  const profile = 'spec.securityContext.seccompProfile'
  const swap = `Invalid ${first}.resources.limits[swap]`
  testValidation('/pods', [
    ['an OCI profile', seccomp({ type: 'OCI', oci }), `NotSupported ${profile}.type`],
    ['an OCI profile with another type', seccomp({ type: 'RuntimeDefault', oci }), `Invalid ${profile}.oci`],
    ['an isolated pod', pod({}, { podNetwork: 'Isolated' }), 'Forbidden spec.podNetwork'],
    ['a PID limit', pod({}, { resources: { limits: { pids: '200' } } }), 'Forbidden spec.resources.limits[pids]'],
    ['a swap limit, which is not copied to the requests', pod({ resources: { limits: { swap: '1Gi' } } }), swap, swap],
  ])
  testValidation(
    '/pods',
    [['an update of an isolated pod', pod({ image: 'new' }, { podNetwork: 'Isolated' })]],
    pod({}, { podNetwork: 'Isolated' }),
  )
  testValidation('/limitranges', [
    ['swap', { spec: { limits: [{ type: 'Pod', max: { swap: '1' } }] } }, 'Forbidden spec.limits[0].max[swap]'],
  ])
})

describe('the name of a new ephemeral container', () => {
  const debugged = (name: string) => pod({}, { ephemeralContainers: [{ name, image: 'i' }] })
  testValidation(
    '/pods',
    [
      ['is unused', debugged('e')],
      ['still has a status', debugged('gone'), 'Forbidden spec.ephemeralContainers[0].name'],
    ],
    { ...pod({}), status: { containerStatuses: [{ name: 'gone' }] } },
    'ephemeralcontainers',
  )
})
