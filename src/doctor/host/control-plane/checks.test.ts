import { expect, test } from 'vitest'
import { kubeadmFacts } from '../../../adm/testdata/kubeadm-facts.js'
import { manifestText } from '../../../manifests/static-pod.js'
import { diagnoseHosts } from '../../testdata/fake-view.js'
import { componentConfiguration } from './configuration.js'
import { staticPodManifests } from './manifest-files.js'
import { componentNames, manifestPathOf } from './manifests.js'
import { causesOn, changed, checks, cluster, controlPlane } from './testdata/hosts.js'

test('a healthy control plane has no findings', async () => {
  expect(await diagnoseHosts(checks, [controlPlane(1)])).toMatchObject({ causes: [], notChecked: [] })
  expect(await diagnoseHosts(checks, cluster({}))).toMatchObject({ causes: [], notChecked: [] })
})

test('the manifests that kubeadm has written are not blamed for a component that is down', async () => {
  const manifests = Object.fromEntries(Object.entries(kubeadmFacts('static-pods')).map(([file, pod]) => [file, manifestText(pod)]))
  expect(Object.keys(manifests)).toEqual(componentNames.map(manifestPathOf).toSorted())
  for (const down of componentNames) {
    const host = controlPlane(1, { manifests, down, programs: { 'ip -o': { code: 127 } } })
    expect((await diagnoseHosts([staticPodManifests, componentConfiguration], [host])).causes).toEqual([])
  }
})

test.each(componentNames)('a correct manifest is not blamed if %s is down', async (down) => {
  expect((await causesOn(controlPlane(1, { down }))).map(({ check }) => check)).toEqual(['components'])
})

test.each([
  ['kube-apiserver', '--enable-resource-metrics=true'],
  ['kube-controller-manager', '--load-balancer-cidr=127.100.0.0/16'],
] as const)("if %s is down, Quorate's own flag %s is not blamed", async (down, flag) => {
  const files = changed(1, down, '    - --client-ca-file', `    - ${flag}\n    - --client-ca-file`)
  expect(Object.values(files)[0]).toContain(flag)
  expect((await causesOn(controlPlane(1, { down, files }))).map(({ check }) => check)).toEqual(['components'])
})
