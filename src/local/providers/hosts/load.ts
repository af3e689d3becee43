/** The nodes of a lab, as `quorate load` uses them. */
import { containerd } from '../../../kubelet/runtimes/cri/known-runtimes.js'
import type { ImageNode } from '../../images/image-node.js'
import { ctrCommand } from '../../linux/container-host/ctr.js'
import { runtimeOn } from './containers.js'
import type { Lab } from './lab.js'
import { hostArchitecture } from './software/architecture.js'
import { importImages } from './software/images.js'

/** Fails if a node is off, because a pod could later be scheduled there. */
export async function labImageNodes(lab: Lab, names?: readonly string[]): Promise<ImageNode[]> {
  const targets = names ?? lab.hosts('control-plane', 'worker').map((host) => host.name)
  const hosts = await Promise.all(targets.map((node) => lab.activeHost(node)))
  return Promise.all(
    hosts.map(async (host): Promise<ImageNode> => {
      // The compact image has no other runtime.
      const runtime = lab.state.settings?.compact ? containerd : await runtimeOn(host)
      return {
        name: host.name,
        architecture: hostArchitecture(lab.state),
        ctr: runtime === containerd ? (args) => host.must([...ctrCommand(runtime.socket), ...args]) : undefined,
        importArchive: (archive, architecture) => importImages(host, archive, architecture, runtime),
      }
    }),
  )
}
