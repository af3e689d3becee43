import { describe, expect, test } from 'vitest'
import { sortGaps } from '../../copy/sort-gaps.js'
import { kubernetesMinor } from '../../api/version.js'
import { enforceLabel, enforceVersionLabel } from '../../api/well-known.js'
import { app, node } from '../testdata/clusters.js'
import { parseTarget } from '../versions/target.js'
import { withPodSecurityVersion } from './pod-security-version.js'

const baseline = { [enforceLabel]: 'baseline' }
const pinnedTo = (version) => ({ ...baseline, [enforceVersionLabel]: version })
const namespace = (labels, name = 'default') => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } })
const kubelet = (kubeletVersion) => ({ ...node(kubeletVersion), status: { nodeInfo: { kubeletVersion } } })
const copyOf = (objects, more = {}) => ({ objects, manifests: [], gaps: [], ...more })
const pinOf = ({ metadata }) => metadata.labels?.[enforceVersionLabel]
/** The baseline standard forbids this host since v1.34. */
const containers = [{ name: 'main', image: 'main', readinessProbe: { tcpSocket: { host: '192.0.2.1', port: 80 } } }]

function apiServer(version) {
  const metadata = { name: `kube-apiserver-${version}`, namespace: 'kube-system' }
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'main', image: `kube-apiserver:${version}` }] } }
}

describe('the version of the standards', () => {
  const old = [kubelet('v1.32.0'), kubelet('v1.31.0')]

  test.each([
    ['the newest kubelet', baseline, old, {}, 'v1.32'],
    ['the label "latest"', pinnedTo('latest'), old, {}, 'v1.32'],
    ['an earlier pin', pinnedTo('v1.25'), old, {}, 'v1.25'],
    ['a pin that is later than the cluster', pinnedTo('v1.36'), old, {}, 'v1.32'],
    ['an invalid pin', pinnedTo('1.25'), old, {}, '1.25'],
    ['the newest API server', baseline, [...old, apiServer('v1.34.0'), apiServer('v1.33.0')], {}, 'v1.34'],
    ['one kubelet', baseline, [kubelet('v1.31.0')], {}, 'v1.31'],
    ['one API server', baseline, [...old, apiServer('v1.33.0')], {}, 'v1.33'],
    ['a live API server', baseline, old, { serverVersion: 'v1.34.1-eks-1' }, 'v1.34'],
    ['a target', baseline, old, { serverVersion: 'v1.32.1', to: '1.33' }, 'v1.33'],
    ['a target for a chart', baseline, [], { to: '1.33' }, 'v1.33'],
    ["Quorate's own version", baseline, old, { to: `1.${kubernetesMinor}` }, undefined],
    ['an unknown version', baseline, [kubelet('unknown')], {}, undefined],
    ['no enforcement', undefined, old, {}, undefined],
  ])('with %s', (_, labels, objects, { to, serverVersion }, expected) => {
    const source = copyOf([namespace(labels), namespace(baseline, 'other'), ...objects], { serverVersion })
    const before = structuredClone(source)
    expect(pinOf(withPodSecurityVersion(source, { to: to && parseTarget(to) }).copy.objects[0])).toBe(expected)
    expect(source).toEqual(before)
  })

  test('is pinned only in Namespaces that enforce a standard', () => {
    const others = [{ kind: 'Service' }, { apiVersion: 'example.com/v1' }].map((type) => ({ ...namespace(baseline), ...type }))
    const unlabeled = copyOf([namespace({}), ...others, ...old])
    expect(withPodSecurityVersion(unlabeled, {}).copy).toBe(unlabeled)
    const { copy } = withPodSecurityVersion(copyOf([...old, namespace(baseline)], { manifests: [...others, app('web')] }), {})
    expect([copy.objects.at(-1), ...copy.manifests].map(pinOf)).toEqual(['v1.32', undefined, undefined, undefined])
  })

  test.each([
    ['keeps an earlier pin', baseline, 'v1.25'],
    ['raises the pin', { [enforceVersionLabel]: 'latest' }, 'v1.32'],
    ['removes the pin', pinnedTo(null), 'v1.32'],
  ])('with a change that %s', (_, labels, expected) => {
    const source = copyOf(old, { manifests: [namespace(pinnedTo('v1.25')), namespace(baseline, 'other')] })
    const { copy, changes } = withPodSecurityVersion(source, { changes: [namespace(labels)] })
    expect([...copy.manifests, ...changes].map(pinOf)).toEqual(['v1.25', 'v1.32', expected])
  })

  test.each([
    ['the kubelets give the version', baseline, {}, {}, /Deployment default\/web in v1\.32, the version of the newest kubelet, but/],
    ['the API server gives it', baseline, {}, { serverVersion: 'v1.33.0' }, /in v1\.33, the version of the API server/],
    ['there is a target', baseline, {}, { to: '1.33' }, undefined],
    ['the namespace pins its version', pinnedTo('v1.32'), {}, {}, undefined],
    ['the pods are rejected anyway', baseline, { hostPID: true }, {}, undefined],
  ])('and the gap of a later rule if %s', (_, labels, spec, { to, serverVersion }, message) => {
    const workloads = [app('web', { containers, ...spec }), app('fine'), app('free', { containers, namespace: 'other' })]
    const source = copyOf([namespace(labels), ...old, ...workloads], { serverVersion })
    const { gaps } = withPodSecurityVersion(source, { to: to && parseTarget(to) }).copy
    expect(gaps).toMatchObject(message ? [{ kind: 'Namespace', message: expect.stringMatching(message) }] : [])
    expect(sortGaps(gaps, ['drain', 'upgrade']).omissions.length > 0).toBe(Boolean(message))
    expect(sortGaps(gaps, ['drain']).omissions.length > 0).toBe(Boolean(message) && !serverVersion)
  })
})
