import { describe, expect, it } from 'vitest'
import { compareVersions, parseVersion, validateVersionSkew, type Version } from './versions.js'

const version = (text: string) => parseVersion(text) as Version
const skew = (target: string, cluster: string, kubelet = cluster) =>
  validateVersionSkew({ target: version(target), cluster: version(cluster), kubelets: [{ node: 'w-1', version: version(kubelet) }] })

describe('versions', () => {
  it('are ordered by Kubernetes version, then by Quorate version', () => {
    const ordered = ['v1.35.9+quorate.9.0.0', 'v1.36.0', 'v1.36.0+quorate.0.1.0', 'v1.36.0_quorate.0.10.0', '1.36.1', 'v1.37.0']
    const byVersion = ordered.toReversed().map(version).toSorted(compareVersions)
    expect(byVersion.map(({ text }) => text)).toEqual(ordered)
    for (const text of ['', 'v2', 'latest', 'v1.x.0']) expect(parseVersion(text)).toBeUndefined()
  })

  it('go up by one minor release at a time, and never down (skew policy)', () => {
    expect(skew('v1.37.0', 'v1.36.4')).toEqual([])
    expect(skew('v1.36.0+quorate.0.2.0', 'v1.36.0+quorate.0.1.0')).toEqual([])
    expect(skew('v1.38.0', 'v1.36.0')).toEqual([expect.stringContaining('more than one minor version newer than')])
    expect(skew('v1.36.0+quorate.0.1.0', 'v1.36.0+quorate.0.2.0')).toEqual([expect.stringContaining('is older than')])
  })

  it('leave no kubelet more than three minor releases behind', () => {
    expect(skew('v1.37.0', 'v1.36.0', 'v1.34.0')).toEqual([])
    expect(skew('v1.37.0', 'v1.36.0', 'v1.33.0')).toEqual([expect.stringContaining('the kubelet on w-1 (v1.33.0)')])
  })
})
