import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { nodeFiles } from '../machine/node-files.js'
import { readPatches } from './patches.js'

let root: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorate-patches-'))
  mkdirSync(join(root, 'patches'))
})
afterEach(() => rmSync(root, { recursive: true }))

const patches = (files: Readonly<Record<string, string>>) => {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, 'patches', name), text)
  return readPatches(nodeFiles(root), '/patches')
}
const pod = { spec: { containers: [{ name: 'kube-apiserver', image: 'a', command: ['kube-apiserver', '--v=1'] }], hostNetwork: true } }

describe('--patches', () => {
  it('applies patches in file name order, as strategic merge patches by default', () => {
    const set = patches({
      'kube-apiserver1.yaml': 'spec: { containers: [{ name: kube-apiserver, image: b }] }',
      'kube-apiserver2+merge.json': '{"spec":{"hostNetwork":null}}',
      'kube-apiserver3+json.yaml': '- { op: add, path: /spec/containers/0/command/-, value: --v=4 }',
      'kube-scheduler.yaml': 'spec: { hostNetwork: false }',
    })
    expect(set.apply('kube-apiserver', pod)).toEqual({
      spec: { containers: [{ name: 'kube-apiserver', image: 'b', command: ['kube-apiserver', '--v=1', '--v=4'] }] },
    })
  })

  it('applies several patches from one file, and patches the KubeletConfiguration', () => {
    const set = patches({ 'kubeletconfiguration.yaml': 'maxPods: 50\n---\nevictionHard: { memory.available: 1Gi }\n' })
    expect(set.apply('kubeletconfiguration', { maxPods: 110 })).toEqual({ maxPods: 50, evictionHard: { 'memory.available': '1Gi' } })
  })

  it('merges the containers of the kube-proxy DaemonSet by name', () => {
    const set = patches({ 'kubeproxydaemonset.yaml': 'spec: { template: { spec: { containers: [{ name: kube-apiserver, image: b }] } } }' })
    const { spec } = set.apply('kubeproxydaemonset', { spec: { template: pod } })
    expect(spec.template.spec.containers).toEqual([{ ...pod.spec.containers[0], image: 'b' }])
  })

  it('rejects an invalid file name, syntax or patch, and names the file', () => {
    expect(() => patches({ 'kube-proxy.yaml': 'a: b' })).toThrow(/kube-proxy\.yaml is not a valid patch file name/)
    rmSync(join(root, 'patches/kube-proxy.yaml'))
    expect(() => patches({ 'etcd.yaml': 'a: [' })).toThrow(/etcd\.yaml cannot be parsed/)
    const set = patches({ 'etcd.yaml': '', 'kube-scheduler+json.yaml': '- { op: remove, path: /none }' })
    expect(() => set.apply('kube-scheduler', pod)).toThrow(/kube-scheduler\+json\.yaml cannot be applied/)
  })
})
