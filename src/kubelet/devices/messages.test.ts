import protobuf from 'protobufjs'
import { expect, it } from 'vitest'
import { containerConfigOf } from '../runtimes/cri/pod-config.js'
import { readGrant } from './messages.js'

/** The mounts of k8s.io/kubelet/pkg/apis/deviceplugin/v1beta1/api.proto. */
const response = protobuf
  .parse(`syntax = "proto3";
    message Mount { string container_path = 1; string host_path = 2; bool read_only = 3; }
    message ContainerAllocateResponse { repeated Mount mounts = 2; }`)
  .root.lookupType('ContainerAllocateResponse')

it("passes the read-only flag of each of a plugin's mounts to the container runtime", () => {
  const mounts = [
    { containerPath: '/lib/gpu', hostPath: '/opt/gpu/lib', readOnly: true },
    { containerPath: '/cache', hostPath: '/var/cache/gpu' },
    { containerPath: '/run/gpu', hostPath: '/run/gpu', readOnly: false },
  ]
  const container = { name: 'main', image: 'app' }

  const config = containerConfigOf({
    pod: { metadata: { name: 'web' }, spec: { containers: [container] } },
    container,
    attempt: 0,
    image: {},
    imageRef: 'app',
    environment: [],
    mounts: [],
    devices: [],
    users: {},
    grants: [readGrant(response.encode({ mounts }).finish())],
    messageFile: '',
    node: { memoryBytes: 2 ** 30, cgroupVersion: 2 },
    security: { seccompDefault: false, seccompDir: '/seccomp' },
  })

  expect(config.mounts).toMatchObject([
    { containerPath: '/lib/gpu', hostPath: '/opt/gpu/lib', readonly: true },
    { containerPath: '/cache', hostPath: '/var/cache/gpu', readonly: false },
    { containerPath: '/run/gpu', hostPath: '/run/gpu', readonly: false },
  ])
})
