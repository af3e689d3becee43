import type { ClusterState } from '../../home/cluster-state.js'
import { labSubnets } from '../hosts/kubeadm-config.js'
import type { Lab } from '../hosts/lab.js'
import { virtualIp } from '../hosts/lab-state.js'
import { demoImage } from '../hosts/software/demo-image.js'
import { table } from '../../../cli/local/output.js'

/** Returns the line with which `quorate up` ends: the parts of this cluster that are simulated or not replicated, and the flags to change that. */
export function limitsNote(state: ClusterState, os: NodeJS.Platform): string {
  const { store, controlPlanes, realNode } = state
  const hasOneControlPlane = controlPlanes.length === 1
  const isReplicated = store === 'external' || (store === 'stacked' && !hasOneControlPlane)
  const singles = isReplicated ? 'the load balancer is a single process' : 'the store and the load balancer are single processes'
  const options: string[] = []
  if (realNode?.runtime !== 'cri') options.push(`--runtime cri${os === 'linux' ? '' : ' on Linux'} for real containers`)
  if (!isReplicated) options.push(`--etcd stacked${hasOneControlPlane ? ' --control-planes 3' : ''} for replicated etcd`)
  const advice = options.length > 0 ? ` Create a cluster with ${options.join(' or ')}.` : ''
  return `Note: ${podsPhrase(state)}, and ${singles}.${advice}`
}

function podsPhrase({ realNode, workers }: ClusterState): string {
  if (!realNode) return 'pods are simulated'
  const how = realNode.runtime === 'cri' ? 'real containers' : 'local processes'
  return `pods run as ${how} on ${realNode.name}${workers.length > 0 ? ' but are simulated on the other workers' : ''}`
}

/** Returns the line with which `quorate up --runtime hosts` ends. */
export function labNote(lab: Lab): string {
  const shell = `Run \`${lab.command('ssh cp-1')}\` for a root shell on a node.`
  return lab.isStock ? shell : `${shell} The image ${demoImage} runs without a pull.`
}

/** Returns the next step for a lab in which the user has yet to install a pod network. */
export function podNetworkNote(lab: Lab): string {
  return `

The nodes stay NotReady until you install a pod network. Configure it for the pod CIDR ${labSubnets(lab.state.settings).podSubnet},
and apply its manifest with kubectl. To copy an image to the nodes, run \`${lab.command('load IMAGE')}\`.`
}

/** Returns the addresses and the next steps for a lab in which the user has yet to run `init`. */
export function emptyLabNote(lab: Lab): string {
  const hosts = table([['HOST', 'ADDRESS'], ...lab.hosts().map(({ name, ip }) => [name, ip])])
  const prepare = lab.isStock ? 'Prepare each host as the deployment guide describes.\n' : ''
  return `
The hosts of cluster "${lab.state.name}" are running, and have no cluster yet.

${hosts}

${prepare}Run \`${lab.command('ssh cp-1')}\`, and create the cluster there:

  quorate init --virtual-ip ${virtualIp} --upload-certs --pod-network-cidr 10.244.0.0/16

Then run \`quorate kubeconfig ${lab.state.name} --merge\` on this machine to use it with kubectl.`
}
