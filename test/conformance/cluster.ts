/** Creates the cluster under test with init and join: one control plane node and two workers, each with the suite's images. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeCluster } from '../hosts/adm-cluster.js'
import { packageDir, quorate } from '../hosts/control-plane.js'
import { openFabric } from '../hosts/hosts.js'
import { endGroup } from '../hosts/shell.js'
import { pulledImages, type TestImage } from './images.js'
import { registryOf } from './registry.js'

const registry = '10.89.0.1:5000'
// One test listens on port 443 without root. containerd 2 allows that by default, and containerd 1 needs this setting.
const containerdConfig = `enable_unprivileged_ports = true
[plugins."io.containerd.grpc.v1.cri".registry]
  config_path = "/etc/containerd/certs.d"
`

export interface ConformanceCluster {
  readonly kubeconfig: string
  /** Starts a program outside the hosts, with access to the API and the nodes. It stops with the cluster. */
  spawn(argv: readonly string[]): ChildProcessWithoutNullStreams
  close(): Promise<void>
}

/** Aborting the signal closes the cluster, even while it is being created. */
export async function openCluster(images: readonly TestImage[], signal: AbortSignal): Promise<ConformanceCluster> {
  const fabric = await openFabric({ binds: [packageDir] })
  const ends = new Set<() => void>()
  let closed: Promise<void> | undefined
  const close = () => {
    for (const end of ends) end()
    return (closed ??= fabric.close())
  }
  signal.addEventListener('abort', () => void close())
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
    const pulled = images.filter(({ names }) => pulledImages.includes(names[0]))
    serve(await registryOf(pulled, join(fabric.dir, 'registry'), registry))
    const [controlPlane, ...workers] = [
      await fabric.addHost('cp-1', { containerdConfig }),
      await fabric.addHost('worker-1', { containerdConfig }),
      await fabric.addHost('worker-2', { containerdConfig }),
    ] as const
    for (const host of fabric.hosts) {
      host.write('/etc/containerd/certs.d/registry.k8s.io/hosts.toml', `[host."http://${registry}"]\n`)
      for (const { names, archive } of images) {
        await host.importImages(archive)
        for (const name of names.slice(1)) await host.must(['ctr', '-n', 'k8s.io', 'images', 'tag', names[0], name])
      }
    }
    const { kubeconfig, stop } = await makeCluster(fabric, { controlPlanes: [controlPlane], workers })
    ends.add(stop)
    return { kubeconfig, spawn, close }
  } catch (error) {
    await close()
    throw error
  }
}
