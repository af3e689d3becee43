/** `quorate load` for a lab: imports an image archive on every node. */
import { createReadStream } from 'node:fs'
import type { LocalContext } from '../../context.js'
import { checkedImport } from '../../images/checked-import.js'
import { admitOtherArchitectures } from '../../images/other-architectures.js'
import { runtimeOn } from './containers.js'
import { openLab } from './lab.js'
import { hostArchitecture } from './software/architecture.js'
import { importImages } from './software/images.js'

/** Fails before it loads anything if a node is off, because a pod could later be scheduled there. */
export async function loadLabImages(context: LocalContext, name: string, archive: string, nodes?: readonly string[]): Promise<string[]> {
  const lab = openLab(context, name)
  const targets = nodes ?? lab.hosts('control-plane', 'worker').map((host) => host.name)
  const hosts = await Promise.all(targets.map((node) => lab.activeHost(node)))
  return checkedImport(archive, lab.paths.run, async (copy) => {
    const architecture = await admitOtherArchitectures(copy, hostArchitecture(lab.state))
    let names: string[] = []
    for (const host of hosts) {
      const runtime = await runtimeOn(host)
      names = await importImages(host, () => createReadStream(copy), architecture, runtime)
    }
    return names
  })
}
