import { controlPlaneLabel } from '../../../api/well-known.js'
import { table } from '../../../base/table.js'
import { demoImage } from '../../../manifests/images.js'
import { labSubnets } from './addresses.js'
import { withRole } from './lab-state.js'
import { Lab } from './lab.js'

/** Returns the line with which `quorate up --runtime hosts` ends. */
export function labNote(lab: Lab): string {
  const shell = `Run \`${lab.shellCommand}\` for a root shell on a node.`
  return lab.isStock ? shell : `${shell} The image ${demoImage} runs without a pull.`
}

/** Returns a line for each reason why ordinary workloads do not work in a new lab yet. */
export function newLabNotes(lab: Lab): string {
  const proxy = '\nThe cluster has no kube-proxy, so Services and DNS do not work until you install a replacement.'
  return taintNote(lab) + (lab.state.settings?.noKubeProxy ? proxy : '')
}

function taintNote(lab: Lab): string {
  const nodes = withRole(lab.state.hosts, 'control-plane', 'worker')
  if (nodes.some(({ role, settings }) => role === 'worker' || settings?.taints)) return ''
  return `
Ordinary pods stay Pending, because every node has the taint ${controlPlaneLabel}. To add a worker, run \`${lab.command('node add')}\`.`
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

${prepare}Run \`${lab.shellCommand}\`, and create the cluster there:

  ${lab.distribution.initCommands().join('\n  ')}

Then run \`quorate kubeconfig ${lab.state.name} --merge\` on this machine to use it with kubectl.`
}
