import { currentUser, kubeconfigData, parseKubeconfig } from '../../../client/kubeconfig/config.js'
import { editKubeconfig } from '../../../client/kubeconfig/edit-text.js'
import { kubeletCertificateDirectory, kubeletKubeconfigPath } from '../../service/kubelet-service.js'
import type { Phase } from '../phase.js'
import type { InitContext } from './context.js'

const current = `${kubeletCertificateDirectory}/kubelet-client-current.pem`

export const kubeletFinalizePhase: Phase<InitContext> = {
  name: 'kubelet-finalize',
  description: 'Update the kubelet settings after TLS bootstrap',
  phases: [
    {
      name: 'enable-client-cert-rotation',
      description: 'Enable kubelet client certificate rotation',
      // The kubelet writes this file when it rotates its certificate. Until then, it uses the one embedded in its kubeconfig.
      when: ({ files }) => files.exists(current),
      run({ print, files }) {
        const text = files.read(kubeletKubeconfigPath) ?? ''
        const config = parseKubeconfig(text, kubeletKubeconfigPath)
        const entry = currentUser(config)
        if (!entry || entry.value['client-certificate'] === current) return
        print(`[kubelet-finalize] Updating "${kubeletKubeconfigPath}" to point to a rotatable kubelet client certificate and key`)
        const data = kubeconfigData(text, kubeletKubeconfigPath)
        const user = { 'client-certificate': current, 'client-key': current }
        const users = (data.users as unknown[]).with(config.users.indexOf(entry), { name: entry.name, user })
        files.write(kubeletKubeconfigPath, editKubeconfig(text, { ...data, users }, { source: kubeletKubeconfigPath }))
      },
    },
  ],
}
