/** Tests the path from each kubelet to the API server, from the kubelet's own host. */
import { findCondition } from '../../../api/conditions.js'
import { resources } from '../../../client/resources.js'
import { type Check, type Finding, withReason } from '../../findings/check.js'
import { decisiveLine } from '../../errors/components/decisive-line.js'
import { visible } from '../../reads/read-object.js'
import { componentSubject, machineSubject, networkSubject, processSubject, type Subject } from '../../objects/subject.js'
import { certificatesSubject } from '../components.js'
import { hasWorkingEndpoint, type Hosts } from '../host.js'
import { replaceText } from '../../checks/scripts.js'
import type { HostProblem } from '../service-problem.js'
import { request } from '../sockets.js'
import { journalOf } from '../systemd.js'
import { publishedServers } from './published-servers.js'
import { kubeletServer, versionUrl } from './kubeconfig.js'
import { type Kubelet, perKubelet, thenRestart } from './kubelet.js'
import { obstacleTo } from './obstacles.js'
import { addressOf } from '../../../client/https/address.js'

export const kubeletConnection: Check<Hosts> = {
  id: 'kubelet-connection',
  area: 'node',
  title: 'kubelets that cannot reach the API server because of its address, a route or /etc/hosts',
  explanation: {
    reads: "The kubelet's kubeconfig and journal, and the host's network settings.",
    manually: "On the host, check that the server in the kubelet's kubeconfig is the cluster's endpoint and responds.",
    commands: ['grep server: /etc/kubernetes/kubelet.conf', 'curl -k https://SERVER:PORT/livez'],
  },
  run: perKubelet(async (kubelet, all) => {
    const { node, view, setup, isolation } = kubelet
    const server = await kubeletServer(view, setup)
    if (!server || isolation) return []
    const { failure } = await request(view, versionUrl(server))
    if (!failure) return rejected(kubelet, all)
    const evidence = [`from ${node} to ${server}: ${failure}`]
    const problem = (await obstacleTo(kubelet, server, all)) ?? (await wrongServer(kubelet, server, all))
    if (problem)
      return [
        {
          ...problem,
          about: [machineSubject(node)],
          because: [networkSubject('ApiPath', node)],
          evidence: [...evidence, ...problem.evidence],
        },
      ]
    // Other checks report an API server that is down for every client.
    if (!hasWorkingEndpoint(all) && !all.lacksKubeconfig) return []
    return [
      {
        cause: `the kubelet on ${node} cannot reach the API server at ${server}: ${failure}`,
        ...linksOf(kubelet, all),
        evidence: [`${setup.kubeconfigPath} has server: ${server}`],
        remedy: 'Check that the API server and its load balancer are running, and that routes and firewalls let this node reach them.',
        commands: [view.command('ip address; ip route')],
      },
    ]
  }),
}

/** On a control plane node, a kubelet without an API server does not explain the node's other faults, but follows from them. */
function linksOf({ node, role }: Kubelet, { api, hosts }: Hosts): { about: readonly Subject[]; because: readonly Subject[] } {
  const servers = api ? [node] : hosts.map((host) => host.node)
  return {
    about: role === 'control-plane' ? [] : [machineSubject(node)],
    because: [
      networkSubject('ApiPath', node),
      processSubject('load balancer'),
      processSubject('store'),
      ...servers.flatMap((each) => [componentSubject('kube-apiserver', each), componentSubject('etcd', each)]),
    ],
  }
}

/** An address is wrong if the cluster does not publish it, and another one works from the same host. */
async function wrongServer(kubelet: Kubelet, server: string, all: Hosts): Promise<HostProblem | undefined> {
  const { node, view, setup } = kubelet
  const published = await publishedServers(view, all)
  if (published.map(versionUrl).includes(versionUrl(server)) || (await isOwnServer(kubelet, server))) return undefined
  const candidates = [...published, server.replace(/(:\d+)?\/?$/, ':6443')]
  const replies = await Promise.all(candidates.map((each) => request(view, versionUrl(each))))
  const right = candidates.find((_, at) => replies[at]?.failure === undefined)
  if (!right) return undefined
  return {
    cause: `the server in ${setup.kubeconfigPath} on ${node} is ${server}, but the API server is at ${right}`,
    evidence: [`${right} responds`],
    remedy: `Change the server to ${right}, and restart the kubelet.`,
    commands: thenRestart(kubelet, replaceText(setup.kubeconfigPath ?? '', server, right)),
  }
}

/** The kubelet of a control plane node can use the API server on its own host. If that one is down, the address is still right. */
async function isOwnServer({ role, view, components }: Kubelet, server: string): Promise<boolean> {
  if (components.some(({ name, isServing }) => name === 'kube-apiserver' && !isServing)) return true
  if (role !== 'control-plane' || !URL.canParse(server)) return false
  const { host, port } = addressOf(new URL(server))
  return port === 6443 && (await view.run(['ip', '-o', 'address'])).stdout.includes(` ${host}/`)
}

const recentSeconds = 30
const reportFailed = /^[EW]\d{4} .*(?:regist\w+ (?:the )?node|node status|\blease\b)/i

/** Quotes the error of a running kubelet that reaches the API server, but whose reports fail. */
async function rejected(kubelet: Kubelet, all: Hosts): Promise<readonly Finding[]> {
  const { node, view, setup, isUp } = kubelet
  if (!isUp || !setup.unit || !(await mayBeSilent(node, all))) return []
  const lines = (await journalOf(view, setup.unit, recentSeconds)).filter((line) => reportFailed.test(line))
  const error = decisiveLine(lines.map((line) => line.replace(/^W/, 'E')))
  if (!error) return []
  const { about, because } = linksOf(kubelet, all)
  return [
    {
      ...withReason(`the kubelet on ${node} cannot report to the API server`, error),
      about,
      because: [...because, machineSubject(node), certificatesSubject(kubelet)],
      evidence: [`failed reports in the last ${recentSeconds} s: ${lines.length}`],
      remedy: "Read the kubelet's journal, and fix the error.",
      commands: [view.command('journalctl -u kubelet -n 50 --no-pager')],
    },
  ]
}

async function mayBeSilent(node: string, { api, lacksKubeconfig }: Hosts): Promise<boolean> {
  if (!api) return lacksKubeconfig === true
  const found = (await visible(api, resources.nodes)).find(({ metadata }) => metadata.name === node)
  return !found || findCondition(found, 'Ready')?.status === 'Unknown'
}
