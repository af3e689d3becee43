import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { etcdPod, etcdVersionOf, withCurrentProbes } from './etcd.js'
import { manifestText } from './static-pod.js'

describe('the static pod of an etcd member', () => {
  const options = {
    name: 'cp-1',
    clientUrl: 'https://10.0.0.1:2379',
    peerUrl: 'https://10.0.0.1:2380',
    metricsPort: 2381,
    initialCluster: [
      { name: 'cp-1', peerUrl: 'https://10.0.0.1:2380' },
      { name: 'cp-2', peerUrl: 'https://10.0.0.2:2380' },
    ],
    pki: '/etc/kubernetes/pki/etcd',
    dataDir: '/var/lib/etcd',
  }
  const of = (minor: number, patch: number) =>
    manifestText(etcdPod({ ...options, version: { text: `3.${minor}.${patch}`, major: 3, minor, patch } }))

  it('has a longer election timeout only on a slow machine', () => {
    onTestFinished(() => void vi.unstubAllEnvs())
    expect(of(6, 8)).not.toContain('--election-timeout')
    vi.stubEnv('QUORATE_TIMEOUT_SCALE', '50')
    expect(of(6, 8)).toContain('--election-timeout=10000')
  })

  it('enables peer and client TLS and lists every member', () => {
    const text = of(6, 8)
    for (const flag of [
      'client-cert-auth=true',
      'peer-client-cert-auth=true',
      'peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt',
      'initial-cluster=cp-1=https://10.0.0.1:2380,cp-2=https://10.0.0.2:2380',
      'feature-gates=InitialCorruptCheck=true',
    ])
      expect(text).toContain(`--${flag}`)
    expect(text).toContain('image: quorate/etcd-host:3.6.8')
  })

  it('knows the flags and the health endpoints of older versions', () => {
    expect(of(4, 23)).toContain('--experimental-initial-corrupt-check=true')
    expect(of(4, 23)).not.toContain('--feature-gates')
    expect(of(4, 23)).toContain('path: /health')
    expect(of(5, 21)).toContain('path: /readyz')
  })

  it.each([
    [4, 28, '/metrics', '/health', '/health?serializable=true'],
    [4, 29, '/livez', '/readyz', '/livez'],
    [5, 10, '/metrics', '/health', '/health?serializable=true'],
    [5, 11, '/livez', '/readyz', '/livez'],
    [7, 0, '/livez', '/readyz', '/livez'],
  ])('restarts etcd 3.%i.%i only if %s fails, also with the manifest of an earlier release', (minor, patch, live, ready, earlierLive) => {
    const paths = /(?<=path: )\/(metrics|health|livez|readyz)$/gm
    const text = of(minor, patch)
    expect(text.match(paths)).toEqual([live, ready, live])
    const earlierPaths = [earlierLive, ready, ready]
    const earlier = text.replace(paths, () => earlierPaths.shift() ?? '')
    expect(withCurrentProbes(earlier)).toBe(text)
    expect(withCurrentProbes(text)).toBe(text)
    const ofKubeadm = earlier.replace('quorate/etcd-host', 'registry.k8s.io/etcd')
    expect(withCurrentProbes(ofKubeadm)).toBe(ofKubeadm)
  })

  it('enables pre-vote on versions where it is not the default', () => {
    expect(of(4, 23)).toContain('--pre-vote=true')
    expect(of(5, 21)).not.toContain('--pre-vote')
  })

  it('requires etcd 3.4 or later', () => {
    expect(etcdVersionOf('etcd Version: 3.5.16\nGit SHA: f20bbad\n', 'etcd', '')).toMatchObject({ major: 3, minor: 5, patch: 16 })
    expect(() => etcdVersionOf('etcd Version: 3.3.25\n', 'etcd', 'Take a newer one.')).toThrow(
      /version 3\.3\.25, but version 3\.4 or later/,
    )
  })
})
