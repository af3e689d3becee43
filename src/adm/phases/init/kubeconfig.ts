import { ensureKubeconfig, type KubeconfigName, kubeconfigDirectory } from '../../kubeconfigs/kubeconfigs.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext, ownerOf } from './context.js'

const descriptions: Readonly<Record<KubeconfigName, string>> = {
  admin: 'Generate admin.conf, which administrators and Quorate use',
  'super-admin': 'Generate super-admin.conf, which bypasses RBAC',
  kubelet: 'Generate the kubeconfig that the kubelet uses for bootstrapping',
  'controller-manager': 'Generate the kubeconfig of the controller manager',
  scheduler: 'Generate the kubeconfig of the scheduler',
}

export const kubeconfigPhase: Phase<InitContext> = {
  name: 'kubeconfig',
  description: 'Generate the kubeconfig files for the control plane and the administrators',
  run: ({ print }) => print(`[kubeconfig] Using kubeconfig folder "${kubeconfigDirectory}"`),
  phases: (Object.keys(descriptions) as KubeconfigName[]).map((name) => ({
    name,
    description: descriptions[name],
    async run(context) {
      const { files, print } = context
      const outcome = await ensureKubeconfig(name, { owner: ownerOf(context), certificates: certificatesOf(context), files })
      print(
        outcome === 'made'
          ? `[kubeconfig] Writing "${name}.conf" kubeconfig file`
          : `[kubeconfig] Using existing kubeconfig file: "${name}.conf"`,
      )
    },
  })),
}
