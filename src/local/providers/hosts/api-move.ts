/** Puts the gateway in front of the API when a lab whose only control plane node has published it gets a second one. */
import { warningLine } from '../../../base/warning.js'
import { refreshMergedContexts } from '../../api/merged-contexts.js'
import type { Progress } from '../../config/options.js'
import { apiUrl } from '../../home/cluster-state.js'
import { spareApiPort } from '../../home/port-allotment.js'
import { isApiOnNode } from './drivers/containers/internal-api.js'
import { requireKubeconfig } from './kubeconfig.js'
import { withRole } from './lab-state.js'
import type { Lab } from './lab.js'
import { ensureGateway, stopGateway } from './network.js'

/** An engine cannot change the ports of a container, so the node keeps its port, and the gateway gets a new one. */
export async function moveApiToGateway(lab: Lab, progress: Progress): Promise<void> {
  if (!isApiOnNode(lab.state) || withRole(lab.state.hosts, 'control-plane').length < 2) return
  const former = apiUrl(lab.state)
  await stopGateway(lab)
  await lab.driver.removeGateway?.()
  lab.save({ apiPort: spareApiPort(lab.state.portBlock) })
  await ensureGateway(lab)
  await requireKubeconfig(lab)
  const { warnings } = await refreshMergedContexts(lab.context, lab, (text) => text.includes(former))
  for (const each of warnings) progress.done(warningLine(each))
  progress.done(`Moved the API to ${apiUrl(lab.state)}, which leads to any control plane node. ${former} leads only to the first.`)
}
