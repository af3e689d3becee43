import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { savedAs } from '../base/testdata/saved-as.js'
import { readText } from '../cli/adm/options.js'
import type { Client } from '../client/client.js'
import { readDocuments } from './config/documents.js'
import { ownMember, withMemberFlags } from './etcd/own-member.js'
import { installedNode } from './machine/installed.js'
import { nodeFiles } from './machine/node-files.js'
import { readClusterConfiguration } from './objects/kubeadm-config.js'
import { readPatches } from './patches/patches.js'
import { readHostsFile } from './provider/ssh/hosts-file.js'
import { initScriptText } from './service/init-script.js'
import { kubeletConfigPath, kubeletFlagsPath, kubeletSpec } from './service/kubelet-service.js'

let root: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorate-files-'))
})
afterEach(() => rmSync(root, { recursive: true }))

function write(path: string, content: string | Buffer): string {
  const file = join(root, path)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, content)
  return file
}

const hosts = 'apiVersion: quorate.dev/v1alpha1\nkind: Hosts\ncontrolPlanes:\n- { name: cp-1, address: 10.0.0.1 }\n'
const cluster = 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n'
const apiServerManifest = '/etc/kubernetes/manifests/kube-apiserver.yaml'
const endpointAnnotation = 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint'

describe.each(savedAs)('files in %s', (_, save) => {
  it('yield the same hosts and kubeadm configuration', () => {
    const text = `${hosts}---\n${cluster}clusterName: zürich\n---\n`
    expect(readHostsFile(readText(write('hosts.yaml', save(text))), 'f')).toEqual(readHostsFile(text, 'f'))
    const { kubeadm } = readDocuments(readText(write('kubeadm.yaml', save(`${cluster}clusterName: zürich\n`))), 'f')
    expect(kubeadm.ClusterConfiguration?.clusterName).toBe('zürich')
  })

  it('yield the same patches', () => {
    write('patches/etcd.yaml', save('spec:\n  priority: 1\n  hostname: a\n---\n'))
    expect(readPatches(nodeFiles(root), '/patches').apply('etcd', {})).toEqual({ spec: { priority: 1, hostname: 'a' } })
  })

  it('yield the same installed node', () => {
    write(kubeletConfigPath, save('kind: KubeletConfiguration\ncontainerRuntimeEndpoint: unix:///c.sock\n'))
    write(kubeletFlagsPath, save('# flags\nKUBELET_KUBEADM_ARGS="--hostname-override=a"\n'))
    write(apiServerManifest, save(`metadata:\n  annotations:\n    ${endpointAnnotation}: 10.0.0.1:6443\n`))
    expect(installedNode(nodeFiles(root), 'host')).toEqual({
      name: 'a',
      criSocket: 'unix:///c.sock',
      endpoint: { advertiseAddress: '10.0.0.1', bindPort: 6443 },
    })
  })

  it.skipIf(process.platform === 'win32')('yield the same flags in the init script (needs sh)', () => {
    const path = write('flags.env', save('ARGS="--a=1 --b=2"\n'))
    const spec = { ...kubeletSpec, flags: { path, variable: 'ARGS' }, extraFlags: { path, variable: 'ARGS' } }
    const script = initScriptText(spec, { node: 'node', entry: 'quorate.js' }, { pidFile: join(root, 'pid'), logFile: join(root, 'log') })
    // The script is cut off where it would start the service.
    const printing = `${script.slice(0, script.indexOf('  setsid'))}printf %s "$ARGS" ;; esac`
    expect(execFileSync('sh', ['-c', printing, 'kubelet', 'start'], { encoding: 'utf8' })).toBe('--a=1 --b=2')
  })
})

describe('the hosts file', () => {
  it.each([
    ['a misplaced list item', `${hosts}workers:\n  - { name: a, address: 10.0.0.2 }\n - { name: b, address: 10.0.0.3 }\n`, 'f: line 7: '],
    ['a list that is there twice', `${hosts}controlPlanes:\n- { name: cp-2, address: 10.0.0.2 }\n`, 'f: line 5: key "controlPlanes"'],
    ['two documents of hosts', `${hosts}---\n${hosts}`, 'more than one document of kind Hosts'],
    ['an empty list item', `${hosts}-\n`, '"" is not a valid node name'],
  ])('is rejected with %s', (_, text, message) => expect(() => readHostsFile(text, 'f')).toThrow(message))

  it('keeps names and ssh options as they are spelled', () => {
    const workers = 'workers:\n- { name: no, address: 10.0.0.2 }\n- { name: 1.10, address: 10.0.0.3 }\n'
    const file = readHostsFile(`${hosts}${workers}ssh: { port: 2222, options: { StrictHostKeyChecking: no, ConnectTimeout: 5 } }\n`, 'f')
    expect(file.workers.map(({ name }) => name)).toEqual(['no', '1.10'])
    expect(file.ssh).toEqual({ port: 2222, options: { StrictHostKeyChecking: 'no', ConnectTimeout: '5' } })
  })

  it('may have keys without values', () => {
    expect(readHostsFile(`${hosts}workers:\nssh:\nfiles:\n`, 'f')).toEqual(readHostsFile(hosts, 'f'))
  })
})

describe('kubeadm configuration', () => {
  it('has merges and YAML 1.1 booleans, and keeps words such as on in string fields', () => {
    const apiServer = 'apiServer:\n  extraVolumes:\n  - <<: { name: on, hostPath: /a }\n    readOnly: yes\n'
    const { kubeadm, warnings } = readDocuments(cluster + apiServer, 'f')
    expect(kubeadm.ClusterConfiguration?.apiServer).toEqual({ extraVolumes: [{ name: 'on', hostPath: '/a', readOnly: true }] })
    expect(warnings).toEqual([])
  })

  it('keeps such words in the flags of v1beta3', () => {
    const { kubeadm } = readDocuments(`${cluster.replace('v1beta4', 'v1beta3')}scheduler: { extraArgs: { a: off } }\n`, 'f')
    expect(kubeadm.ClusterConfiguration?.scheduler).toEqual({ extraArgs: [{ name: 'a', value: 'off' }] })
  })

  it('is read from its ConfigMap by the same rules', async () => {
    const stored = (text: string) => {
      const get = () => Promise.resolve({ data: { ClusterConfiguration: text } })
      return readClusterConfiguration({ resource: () => ({ get }) } as unknown as Client)
    }
    expect(await stored(`${cluster}<<: { clusterName: no }\n---\n`)).toMatchObject({ clusterName: 'no' })
    await expect(stored(`${cluster}a: b: c\n`)).rejects.toThrow('ConfigMap kube-system/kubeadm-config: line 3: ')
  })

  it('is patched by the same rules', () => {
    write('patches/etcd0.yaml', 'spec: { hostname: no, hostPID: yes, priority: 010 }')
    write('patches/etcd1+json.yaml', '- { op: add, path: /spec/subdomain, value: on }\n- { op: add, path: /spec/hostIPC, value: on }')
    expect(readPatches(nodeFiles(root), '/patches').apply('etcd', {})).toEqual({
      spec: { hostname: 'no', hostPID: true, priority: 8, subdomain: 'on', hostIPC: true },
    })
  })
})

describe('flags in manifests and environment files', () => {
  const manifest = "command:\n# - --data-dir=/old\n- '--initial-cluster=a=b'\n- --data-dir=/first\n- --data-dir=/last\n"

  it('are not read from comments, and the last one counts', () => {
    write('/etc/kubernetes/manifests/etcd.yaml', manifest)
    expect(ownMember(nodeFiles(root))?.flag('data-dir')).toBe('/last')
  })

  it('are changed where they take effect', () => {
    expect(withMemberFlags(manifest, { 'data-dir': '/new', name: 'a' })).toBe(
      "command:\n# - --data-dir=/old\n- '--initial-cluster=a=b'\n- '--name=a'\n- --data-dir=/first\n- --data-dir=/new\n",
    )
  })

  it('may be in single quotes or continue on the next line', () => {
    write(kubeletConfigPath, 'kind: KubeletConfiguration\n')
    write(apiServerManifest, `# ${endpointAnnotation}: 10.0.0.9:1\n'${endpointAnnotation}': '[fd00::1]:6443'\n`)
    for (const value of ["'--hostname-override=a' ", '"--v=2 \\\n  --hostname-override=a"']) {
      write(kubeletFlagsPath, `KUBELET_KUBEADM_ARGS=${value}\n`)
      expect(installedNode(nodeFiles(root), 'host')).toMatchObject({ name: 'a', endpoint: { advertiseAddress: 'fd00::1', bindPort: 6443 } })
    }
  })
})
