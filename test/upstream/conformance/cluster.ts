/** Creates the cluster under test with init and join: one control plane node and two workers, each with the suite's images. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../../src/base/errors.js'
import { sharedDiskSettings } from '../../../src/adm/kubelet/shared-disk.js'
import { makeCluster } from '../../support/hosts/adm-cluster.js'
import { packageDir, quorate } from '../../support/hosts/control-plane.js'
import type { Host } from '../../support/hosts/host.js'
import { openFabric } from '../../support/hosts/hosts.js'
import { endGroup } from '../../support/hosts/shell.js'
import { binaryPath } from '../../support/kubernetes/binaries.js'
import { isPulled, type TestImage } from './images.js'
import { registryOf } from './registry.js'

const registry = '10.89.0.1:5000'
// One test listens on port 443 without root. containerd 2 allows that by default, and containerd 1 needs this setting.
const containerdConfig = `enable_unprivileged_ports = true
[plugins."io.containerd.grpc.v1.cri".registry]
  config_path = "/etc/containerd/certs.d"
# Like kind's nodes, the hosts have a second runtime handler for the RuntimeClass tests.
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.test-handler]
  runtime_type = "io.containerd.runc.v2"
# On a busy machine, a shim can need more than the default of two seconds. containerd 1.6 then fails to start the container.
[timeouts]
  "io.containerd.timeout.task.state" = "30s"
`
const patches = '/etc/kubernetes/patches'
const nodeFlags = [`--patches=${patches}`]

export interface SuiteCluster {
  readonly kubeconfig: string
  /** Starts a program outside the hosts, with access to the API and the nodes. It stops with the cluster. */
  spawn(argv: readonly string[]): ChildProcessWithoutNullStreams
  /** Copies the logs of the kubelets and of the pods that still exist into a directory, which it empties first. */
  saveLogs(directory: string): Promise<void>
  close(): Promise<void>
}

export interface ConformanceCluster extends SuiteCluster {
  /** Creates the objects in a YAML text. */
  apply(manifests: string): Promise<void>
}

/** Aborting the signal while the cluster is being created closes it. */
export async function openCluster(images: readonly TestImage[], signal: AbortSignal): Promise<ConformanceCluster> {
  const fabric = await openFabric({ binds: [packageDir] })
  const ends = new Set<() => void>()
  let closed: Promise<void> | undefined
  const close = () => {
    for (const end of ends) end()
    return (closed ??= fabric.close())
  }
  const abort = () => void close()
  signal.addEventListener('abort', abort)
  const spawn = (argv: readonly string[]) => {
    const child = fabric.spawn(argv)
    const end = () => endGroup(child.pid)
    ends.add(end)
    child.once('exit', () => ends.delete(end))
    return child
  }
  try {
    // Pods also look up external names. An immediate NXDOMAIN is faster than a timeout.
    const corefile = join(fabric.dir, 'Corefile')
    writeFileSync(corefile, '. {\n  bind 10.89.0.1\n  template IN ANY {\n    rcode NXDOMAIN\n  }\n}\n')
    const serve = (argv: readonly string[]) => {
      const { stdout, stderr } = spawn(argv)
      for (const stream of [stdout, stderr]) stream.resume()
    }
    serve(quorate('coredns', '-conf', corefile))
    const pulled = images.filter(isPulled)
    serve(await registryOf(pulled, join(fabric.dir, 'registry'), registry))
    const [controlPlane, ...workers] = [
      await fabric.addHost('cp-1', { containerdConfig }),
      await fabric.addHost('worker-1', { containerdConfig }),
      await fabric.addHost('worker-2', { containerdConfig }),
    ] as const
    for (const host of fabric.hosts) {
      host.write('/etc/containerd/certs.d/registry.k8s.io/hosts.toml', `[host."http://${registry}"]\n`)
      host.write(`${patches}/kubeletconfiguration.json`, JSON.stringify(sharedDiskSettings))
      for (const { names, archive } of images) {
        await host.importImages(archive)
        for (const name of names.slice(1)) await host.must(['ctr', '-n', 'k8s.io', 'images', 'tag', names[0], name])
      }
    }
    const { kubeconfig, stop } = await makeCluster(fabric, { controlPlanes: [controlPlane], workers, nodeFlags })
    ends.add(stop)
    const apply = async (stdin: string) => {
      await fabric.must([binaryPath('kubectl'), `--kubeconfig=${kubeconfig}`, 'apply', '-f', '-'], { stdin })
    }
    return { kubeconfig, spawn, apply, saveLogs: async (directory) => saveLogs(fabric.hosts, directory), close }
  } catch (error) {
    await close()
    throw error
  } finally {
    signal.removeEventListener('abort', abort)
  }
}

function saveLogs(hosts: readonly Host[], directory: string): void {
  rmSync(directory, { recursive: true, force: true })
  for (const host of hosts) {
    for (const name of ['kubelet.log', 'pods']) {
      try {
        cpSync(host.path(`/var/log/${name}`), join(directory, host.name, name), { recursive: true })
      } catch (error) {
        // The kubelet removes the logs of deleted pods at any time.
        console.error(`Some logs of ${host.name} were not saved: ${messageOf(error)}`)
      }
    }
  }
}
