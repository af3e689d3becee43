/** Defines the kubelet's system service, with kubeadm's file paths. */
import { type MachineService, type ServiceSpec, serviceFlagsText } from './machine-service.js'

export type KubeletService = MachineService

export const bootstrapKubeconfigPath = '/etc/kubernetes/bootstrap-kubelet.conf'
export const kubeletKubeconfigPath = '/etc/kubernetes/kubelet.conf'
/** The kubelet's own default of --cert-dir. */
export const kubeletCertificateDirectory = '/var/lib/kubelet/pki'
export const kubeletConfigPath = '/var/lib/kubelet/config.yaml'
export const kubeletFlagsPath = '/var/lib/kubelet/kubeadm-flags.env'

/** Matches the unit in kubeadm's packages. The flags from the environment files follow `args`. */
export const kubeletSpec: ServiceSpec = {
  name: 'kubelet',
  description: 'kubelet: The Kubernetes Node Agent (Quorate)',
  component: 'kubelet',
  args: [`--bootstrap-kubeconfig=${bootstrapKubeconfigPath}`, `--kubeconfig=${kubeletKubeconfigPath}`, `--config=${kubeletConfigPath}`],
  flags: { path: kubeletFlagsPath, variable: 'KUBELET_KUBEADM_ARGS' },
  extraFlags: { path: '/etc/default/kubelet', variable: 'KUBELET_EXTRA_ARGS' },
}

export function flagsText(flags: readonly string[]): string {
  return serviceFlagsText(kubeletSpec, flags)
}
