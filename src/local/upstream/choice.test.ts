import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { kubernetesVersion } from '../../api/version.js'
import { releaseDifferences, requestedRelease, unusedVariables } from './choice.js'

const upstream = { QUORATE_DISTRIBUTION: 'upstream' }
const image = `localhost:5001/kindest/node:v1.33.1@sha256:${'0'.repeat(64)}`

describe('a new cluster', () => {
  it("runs Quorate's components unless something asks for upstream's", () => {
    expect(requestedRelease({}, { QUORATE_DISTRIBUTION: '', QUORATE_KUBERNETES_VERSION: '' }, 'kindest/node:latest')).toBeUndefined()
    expect(requestedRelease({}, { QUORATE_DISTRIBUTION: 'quorate' }, image)).toBeUndefined()
    expect(requestedRelease({}, {}, image)).toEqual({ version: 'v1.33.1' })
    expect(requestedRelease({ distribution: 'quorate', kubernetesVersion }, upstream)).toBeUndefined()
    expect(requestedRelease({}, { QUORATE_DISTRIBUTION: 'quorate', QUORATE_KUBERNETES_DIR: '/k' })).toBeUndefined()
    expect(requestedRelease({}, upstream)).toEqual({})
    expect(requestedRelease({ kubernetesVersion: '1.34' }, { QUORATE_DISTRIBUTION: 'quorate' })).toEqual({ version: 'v1.34' })
    expect(requestedRelease({}, { QUORATE_KUBERNETES_DIR: '/k' })).toEqual({ directory: '/k' })
  })

  it('takes its version from the flag, or else from the image and the variable, which must agree', () => {
    const env = { QUORATE_KUBERNETES_VERSION: '1.32' }
    expect(requestedRelease({ kubernetesVersion: '1.34.3' }, env, image)).toEqual({ version: 'v1.34.3' })
    expect(() => requestedRelease({}, env, image)).toThrow('QUORATE_KUBERNETES_VERSION is v1.32, but the node image has')
    expect(requestedRelease({}, { QUORATE_KUBERNETES_VERSION: '1.33' }, image)).toEqual({ version: 'v1.33.1' })
    expect(requestedRelease({}, env, 'kindest/node:latest')).toEqual({ version: 'v1.32' })
    expect(requestedRelease({ kubernetesDir: '/k' }, env)).toEqual({ directory: '/k' })
    expect(requestedRelease({ kubernetesDir: '/k' }, env, image)).toEqual({ version: 'v1.33', directory: '/k' })
  })

  it('reads a tag without a "v", unless it is too low for Kubernetes', () => {
    expect(requestedRelease({}, upstream, image.replace(':v', ':'))).toEqual({ version: 'v1.33.1' })
    expect(requestedRelease({}, upstream, 'example.com/node:1.2.0')).toEqual({})
  })

  it.each(['', 'latest', '1', '2.0', '1.34.', '1.034', 'v1.34.3/../x', '1.34\n'])('rejects the version %j', (text) => {
    expect(() => requestedRelease({ kubernetesVersion: text }, {})).toThrow('is not a Kubernetes version')
  })

  it('rejects old versions and contradictions', () => {
    expect(() => requestedRelease({ kubernetesVersion: '1.23' }, {})).toThrow('--kubernetes-version: Kubernetes v1.23 is not supported')
    expect(() => requestedRelease({}, upstream, 'kindest/node:v1.19.1')).toThrow('the node image kindest/node:v1.19.1')
    expect(() => requestedRelease({ distribution: 'quorate', kubernetesVersion: '1.34' }, {})).toThrow('conflicts with --distribution')
    expect(() => requestedRelease({}, { QUORATE_DISTRIBUTION: 'k3s' })).toThrow('"k3s" is not a distribution')
  })
})

describe('an existing cluster', () => {
  const stored = { version: 'v1.34.30' }

  it('matches its minor version, but no other flags', () => {
    expect(releaseDifferences({ distribution: 'upstream', kubernetesVersion: '1.34' }, stored)).toEqual([])
    expect(releaseDifferences({ kubernetesVersion: '1.34.3' }, stored)).toEqual(['the Kubernetes version is v1.34.30, not v1.34.3'])
    expect(releaseDifferences({ kubernetesDir: 'k' }, stored)).toEqual([`--kubernetes-dir is not set, not ${resolve('k')}`])
    expect(releaseDifferences({ distribution: 'quorate' }, stored)).toEqual(['--distribution is upstream, not quorate'])
    expect(releaseDifferences({ kubernetesVersion: '1.34' }, undefined)).toEqual(['--distribution is quorate, not upstream'])
  })

  it('only reports the variables that ask for something else, even invalid ones', () => {
    expect(unusedVariables({}, { ...upstream, QUORATE_KUBERNETES_VERSION: '1.34' }, stored)).toEqual([])
    expect(unusedVariables({}, { QUORATE_KUBERNETES_VERSION: 'latest' }, stored)).toEqual(['QUORATE_KUBERNETES_VERSION'])
    expect(unusedVariables({ distribution: 'upstream' }, { QUORATE_KUBERNETES_VERSION: '1.33' }, stored)).toHaveLength(1)
    expect(unusedVariables({ kubernetesVersion: '1.34' }, { QUORATE_KUBERNETES_VERSION: '1.33' }, stored)).toEqual([])
    expect(unusedVariables({}, upstream, undefined)).toEqual(['QUORATE_DISTRIBUTION'])
  })
})
