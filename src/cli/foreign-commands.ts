/** Recognizes the commands of kind, minikube, k3d and kwokctl, and points to Quorate's command for the same task. */
import { QuorateError } from '../base/errors.js'
import { listClusterNames } from '../local/home/cluster-state.js'
import { localContext } from './local/context.js'

const sameFlags = (words: string): string => `For kind's flags, run \`quorate kind ${words}\`.`
const create = `To create a cluster, run \`quorate up [NAME]\`. ${sameFlags('create cluster')}`
const remove = `To delete a cluster, run \`quorate delete NAME\`. ${sameFlags('delete cluster')}`
const list = 'To list the clusters, run `quorate list`.'

/** Each key is the first word or the first two words of a command line that Quorate does not have. */
const advice: ReadonlyMap<string, string> = new Map([
  ['create', create],
  ['cluster create', create],
  ['delete cluster', remove],
  ['delete clusters', remove],
  ['cluster delete', remove],
  ['get', `${list} For kind's \`get\` commands, run \`quorate kind get --help\`.`],
  ['get kubeconfig', "To print a cluster's kubeconfig, run `quorate kubeconfig [NAME]`."],
  ['cluster', list],
  ['profile', list],
  ['export', "For kind's `export` commands, run `quorate kind export --help`."],
  ['load docker-image', `To load an image, run \`quorate load IMAGE\`. ${sameFlags('load docker-image')}`],
  ['load image-archive', `To load an archive, run \`quorate load FILE\`. ${sameFlags('load image-archive')}`],
  ['image', 'To load an image, run `quorate load IMAGE`.'],
  ['tunnel', 'LoadBalancer Services need no tunnel. To print the URL of one, run `quorate service NAME`.'],
  ['ip', 'To print the URL of a NodePort Service, run `quorate service NAME`.'],
  ['addons', 'Metrics, storage and LoadBalancer addresses are built in. Install other add-ons with kubectl or Helm.'],
  ['scale', 'To add nodes, run `quorate node add --count NUMBER`.'],
])

/** Throws QuorateError BadUsage if the command line is one of another tool. */
export function rejectForeignCommand([first = '', second = '']: readonly string[]): void {
  const words = [`${first} ${second}`, first].find((each) => advice.has(each))
  if (words === undefined) return
  const clusters = listClusterNames(localContext().home)
  // A cluster can have the name "cluster".
  if (first === 'delete' && clusters.includes(second)) return
  throw new QuorateError('BadUsage', `unknown command '${words}'`, { remedy: `${advice.get(words)}\n${existingText(clusters)}` })
}

export function existingText(clusters: readonly string[]): string {
  return clusters.length > 0 ? `Existing clusters: ${clusters.join(', ')}.` : 'No local clusters exist.'
}
