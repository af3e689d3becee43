/** Builds the upstream binaries from their released Go modules. Go caches its work, so only the first build takes many minutes. */
import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { kubernetesMinor, kubernetesVersion } from '../../../src/api/version.js'
import { must } from '../programs.js'

export const upstreamModule = import.meta.dirname
/** The directory for the binaries and other output. Git ignores it. */
export const upstreamOutput = join(upstreamModule, '../../../.upstream')

/** A release can need a newer Go than the installed one. The go command then downloads the version that go.mod names. */
export const goVariables = { GOTOOLCHAIN: 'auto' }

const packages = {
  agnhost: 'k8s.io/kubernetes/test/images/agnhost',
  describe: './describe',
  'e2e.test': 'k8s.io/kubernetes/test/e2e',
  encode: './encode',
  etcd: 'go.etcd.io/etcd/server/v3',
  etcdutl: 'go.etcd.io/etcd/etcdutl/v3',
  ginkgo: 'github.com/onsi/ginkgo/v2/ginkgo',
  'kube-apiserver': 'k8s.io/kubernetes/cmd/kube-apiserver',
  'kube-controller-manager': 'k8s.io/kubernetes/cmd/kube-controller-manager',
  'kube-proxy': 'k8s.io/kubernetes/cmd/kube-proxy',
  'kube-scheduler': 'k8s.io/kubernetes/cmd/kube-scheduler',
  kubeadm: 'k8s.io/kubernetes/cmd/kubeadm',
  kubectl: 'k8s.io/kubernetes/cmd/kubectl',
  kubelet: 'k8s.io/kubernetes/cmd/kubelet',
  kwok: 'sigs.k8s.io/kwok/cmd/kwok',
  nnp: 'k8s.io/kubernetes/test/images/nonewprivs',
  'regression-issue-74839': 'k8s.io/kubernetes/test/images/regression-issue-74839',
  'sample-apiserver': 'k8s.io/sample-apiserver',
} as const

/** The CSI sidecars need other library versions than Kubernetes does, so they have a module of their own in csi/. */
const csiPackages = {
  'csi-attacher': 'github.com/kubernetes-csi/external-attacher/v4/cmd/csi-attacher',
  'csi-node-driver-registrar': 'github.com/kubernetes-csi/node-driver-registrar/cmd/csi-node-driver-registrar',
  'csi-provisioner': 'github.com/kubernetes-csi/external-provisioner/v6/cmd/csi-provisioner',
  'csi-resizer': 'github.com/kubernetes-csi/external-resizer/v2/cmd/csi-resizer',
  hostpathplugin: './hostpathplugin',
  livenessprobe: 'github.com/kubernetes-csi/livenessprobe/cmd/livenessprobe',
} as const

export type UpstreamBinary = keyof typeof packages | keyof typeof csiPackages

/** Kubernetes takes its version, and with it the defaults of its feature gates, from variables that the linker sets. */
const linkerFlags = ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version'].map(
  (path) => `-X ${path}.gitVersion=${kubernetesVersion} -X ${path}.gitMajor=1 -X ${path}.gitMinor=${kubernetesMinor}`,
)

/** Returns the path of a binary that `buildBinaries` has built. */
export function binaryPath(name: UpstreamBinary): string {
  return join(upstreamOutput, 'bin', name)
}

/** Runs the go command in the module, with its output on the terminal. */
export function go(...args: readonly string[]): void {
  const { status, error } = spawnSync('go', args, { cwd: upstreamModule, stdio: 'inherit', env: { ...process.env, ...goVariables } })
  if (error) throw new Error(`cannot run go: ${error.message}. Install Go from https://go.dev/dl/.`)
  if (status !== 0) throw new Error(`"go ${args.join(' ')}" exited with status ${status}`)
}

export function buildBinaries(names: readonly UpstreamBinary[]): void {
  mkdirSync(join(upstreamOutput, 'bin'), { recursive: true })
  for (const name of names) {
    console.error(`Building ${name} for Kubernetes ${kubernetesVersion}. The first build can take many minutes.`)
    // By default, `go test` also runs `go vet` on every dependency, which takes minutes.
    const command = name === 'e2e.test' ? ['test', '-c', '-vet=off'] : ['build']
    const module = name in csiPackages ? ['-C', 'csi'] : []
    go(...module, ...command, `-ldflags=-s -w ${linkerFlags.join(' ')}`, '-o', binaryPath(name), { ...packages, ...csiPackages }[name])
  }
}

/** Returns the directory with the source code of one of the module's dependencies. */
export async function sourceDirectory(module: string): Promise<string> {
  return (await must('go', ['list', '-m', '-f', '{{.Dir}}', module], { cwd: upstreamModule, env: goVariables })).trim()
}
