import type { ConfigMap } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import { parseKubeletConfigMap } from '../../config/stored.js'
import { kubeletConfigurationText } from '../../kubelet/config.js'
import { kubeletConfigPath } from '../../service/kubelet-service.js'
import { patched } from '../init/context.js'
import { onThisMachine } from '../init/kubelet.js'
import type { Phase } from '../phase.js'
import type { UpgradeContext } from './context.js'

export const upgradeKubeletConfigPhase: Phase<UpgradeContext> = {
  name: 'kubelet-config',
  description: 'Upgrade the kubelet configuration for this node',
  async run(context) {
    const { say, files, init, service, client, isControlPlane } = context
    const { data } = await (await client()).resource<ConfigMap>(resources.configMaps).get('kube-system', 'kubelet-config')
    const configuration = parseKubeletConfigMap(data)
    const own = onThisMachine(configuration, { files, node: init.nodeRegistration })
    const text = kubeletConfigurationText(patched(context, 'kubeletconfiguration', own))
    const isNew = files.read(kubeletConfigPath) !== text
    if (isNew) {
      say(`[upgrade/kubelet-config] Writing kubelet configuration to file "${kubeletConfigPath}"`)
      files.write(kubeletConfigPath, text)
    }
    // That of a control plane has been started by this package already.
    if (isControlPlane && !isNew) return
    say('[upgrade/kubelet-config] Restarting the kubelet')
    await service.start()
  },
}
