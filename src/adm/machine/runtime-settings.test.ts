import { expect, it } from 'vitest'
import { sandboxImageInDump, settingsOf } from './runtime-settings.js'

// Excerpts from the output of Debian's containerd packages.
const status = {
  '1.6': '{"cni":{"binDir":"/usr/lib/cni","confDir":"/etc/cni/net.d"},"sandboxImage":"registry.k8s.io/pause:3.6"}',
  '1.7': '{"cni":{"binDir":"/usr/lib/cni","confDir":"/etc/cni/net.d","setupSerially":false},"sandboxImage":"registry.k8s.io/pause:3.8"}',
  '2.1': '{"cni":{"binDir":"","binDirs":["/usr/lib/cni"],"confDir":"/etc/cni/net.d","useInternalLoopback":false}}',
}
const dump = `version = 3

[grpc]
  address = '/run/containerd/containerd.sock'
  tcp_address = ''

[plugins]
    [plugins.'io.containerd.cri.v1.images'.pinned_images]
      sandbox = 'registry.k8s.io/pause:3.10'

    [plugins.'io.containerd.cri.v1.images'.registry]
`

it.each([
  ['1.6', 'bin_dir', 'registry.k8s.io/pause:3.6'],
  ['1.7', 'bin_dir', 'registry.k8s.io/pause:3.8'],
  ['2.1', 'bin_dirs', undefined],
] as const)('reads the status of containerd %s', (version, cniKey, sandboxImage) => {
  expect(settingsOf({ config: status[version] })).toEqual({
    cniDirectories: ['/usr/lib/cni'],
    cniKey,
    hasInternalLoopback: false,
    sandboxImage,
  })
})

it.each([true, false])('reads restrict_oom_score_adj = %s', (value) => {
  expect(settingsOf({ config: `{"restrictOOMScoreAdj":${value}}` }).restrictsOomScore).toBe(value)
})

it('assumes nothing about a runtime that reports no configuration', () => {
  expect(settingsOf({})).toMatchObject({ cniDirectories: undefined, sandboxImage: undefined, restrictsOomScore: undefined })
})

it("takes containerd 2's sandbox image from its configuration, but only for the same socket", () => {
  expect(sandboxImageInDump(dump, '/var/run/containerd/containerd.sock')).toBe('registry.k8s.io/pause:3.10')
  expect(sandboxImageInDump(dump, '/run/crio/crio.sock')).toBeUndefined()
})
