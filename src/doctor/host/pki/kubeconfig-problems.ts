/** Finds kubeconfigs that cannot be loaded, or that send a control plane component to the wrong address. */
import { sh } from '../../../base/shell-word.js'
import { logQuote } from '../../logs/evidence.js'
import { clipped } from '../../objects/text.js'
import { ifReadable } from '../per-host.js'
import { lastLinesOn } from '../pod-logs.js'
import { type HostPki, isCheckedWithKubelet } from './inventory.js'
import type { Kubeconfig } from './kubeconfigs.js'
import { apiServerUrl } from './names.js'
import { type Problem, usersOf } from './problem.js'
import { recreateKubeconfig, setCluster } from './repairs.js'
import type { Survey } from './survey.js'

const endpointAnnotation = 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint'

export async function kubeconfigProblems(survey: Survey, node: HostPki, kubeconfig: Kubeconfig): Promise<Problem[]> {
  const { role, defect, server = '' } = kubeconfig
  const users = usersOf(role)
  if (defect) {
    const fix = recreateKubeconfig(survey, node, kubeconfig)
    return [{ file: kubeconfig, defect, summary: 'cannot be used', users, remedy: 'Create the kubeconfig again.', fix }]
  }
  const expected = apiServerUrl(node)
  if (!role.component || isCheckedWithKubelet(node.host.view, role) || !expected) return []
  if (knownServers(survey, node, kubeconfig).has(originOf(server))) return []
  const log = (await ifReadable(lastLinesOn(node.host.view, role.component))) ?? []
  const error = log.findLast((line) => line.includes(server.replace(/^\w+:\/\/|\/$/g, '')) && /error|fail|refused/i.test(line))
  // An address that several kubeconfigs use can be a load balancer that the doctor does not know.
  const isShared = survey.nodes.some(({ kubeconfigs }) => kubeconfigs.some((each) => each !== kubeconfig && each.server === server))
  if (isShared && !error) return []
  return [
    {
      file: kubeconfig,
      defect: `has the server ${clipped(server)}, but the API server is at ${expected}`,
      evidence: [error ? logQuote(error) : 'no API server or other kubeconfig has that address'],
      users,
      remedy: `Set the server to ${expected}.`,
      fix: [setCluster(node, kubeconfig, sh`--server ${expected}`)],
      confidence: error ? 'certain' : 'likely',
    },
  ]
}

/** The annotation keeps the original address, so a wrong flag of the API server does not make the kubeconfigs look wrong. */
function knownServers({ nodes }: Survey, own: HostPki, checked: Kubeconfig): ReadonlySet<string> {
  const port = own.components['kube-apiserver']?.flags.get('secure-port') ?? '6443'
  const urls = [
    ...['127.0.0.1', '[::1]', 'localhost', own.host.node].map((host) => `https://${host}:${port}`),
    ...nodes.flatMap((node) => [
      apiServerUrl(node),
      `https://${node.components['kube-apiserver']?.manifest?.pod.metadata.annotations?.[endpointAnnotation] ?? ''}`,
      ...node.kubeconfigs
        .filter((each) => each !== checked && (each.role.component ?? 'kubelet') === 'kubelet')
        .map(({ server }) => server),
    ]),
  ]
  return new Set(urls.flatMap((url) => (url ? [originOf(url)] : [])))
}

const originOf = (url: string): string => (URL.canParse(url) ? new URL(url).origin : url)
