/** The connections that are refused or get no response, and the addresses on which a program cannot listen. */
import { phrases } from '../../logs/phrases.js'
import { describePod, inPod, isComponent, podFields, theNamed } from './advice.js'
import type { Explanation, LoggedError, Rule } from './failure-kind.js'
import {
  isApiServer,
  isApiService,
  isClusterName,
  isIpAddress,
  isLoopback,
  isPrivateAddress,
  newKubeconfig,
  serverText,
} from './servers.js'

const failed = ['connection-refused', 'connection-timeout', 'no-route', 'connection-failed'] as const
/** Most timeouts are those of slow requests, which say nothing about the network. */
const connecting =
  /\bdial|connect(?!ion (?:pool|is not avail))|ETIMEDOUT|UNREACH|no route to|refused|unreachable|awaiting headers|download timed/i
/** The API server also reports its own timeouts, and many of its URLs have that word. */
const unanswered =
  /refused|i\/o timeout|handshake timeout|Client\.Timeout|timed out(?! waiting)|deadline exceeded|no route to|is unreachable|connectex/i
const showEndpoints = 'kubectl get endpointslices -A'
const showPolicies = 'kubectl get networkpolicies -A'

const isRefused = ({ line }: LoggedError): boolean => phrases['connection-refused'].test(line)

const nodePorts = { first: 30_000, last: 32_767 }

export const connectionRules: readonly Rule[] = [
  {
    id: 'address-in-use',
    facts: ['address-in-use'],
    explain(error) {
      const cause = `cannot listen on ${theNamed('port', error.port)}, which another process already uses`
      const onHost = 'Find that process, which is often an older instance, and stop it or move it to another port.'
      if (isComponent(error)) return { cause, remedy: onHost, commands: [error.port ? `ss -ltnp sport = :${error.port}` : 'ss -ltnp'] }
      const step =
        'note that its containers share their ports, and that hostNetwork: true shares those of the node. Also check that command does not start the server twice.'
      return {
        cause,
        remedy: `Move one of the two to another port. ${inPod(error, step)}`,
        commands: [podFields(error, 'hostNetwork', 'containers[*].ports')],
      }
    },
  },
  {
    id: 'foreign-address',
    patterns: [/(?:\bbind|listen).{0,200}(?:cannot assign requested address|address not available|EADDRNOTAVAIL)/i],
    explain: (error) => ({
      cause: `cannot listen on ${error.host ?? 'an address'}, which none of its interfaces has`,
      commands: isComponent(error) ? ['ip -brief address'] : [],
      remedy: isComponent(error)
        ? "If the node's IP address has changed, assign the old one again, because certificates and kubeconfig files contain it. Otherwise, correct the listen address."
        : `Listen on one of its own addresses, or on 0.0.0.0 if every network that it is in may connect. ${inPod(error, "note that the addresses of Services and nodes are not the pod's own, which is in status.podIP.")}`,
    }),
  },
  {
    id: 'no-ipv6',
    patterns: [/address family not supported|EAFNOSUPPORT/i],
    canPass: true,
    explain: () => ({
      cause: "opens an IPv6 socket, but the node's kernel has IPv6 turned off",
      remedy: 'Make it listen on 0.0.0.0 instead of [::], or turn IPv6 on for the node.',
    }),
  },
  {
    id: 'proxy',
    patterns: [/proxyconnect tcp|ProxyError|(?:Cannot|Unable to) (?:connect to|tunnel through) proxy/],
    canPass: true,
    explain: () => ({
      cause: 'sends its requests through an HTTP proxy, which fails',
      remedy:
        "Correct HTTP_PROXY and HTTPS_PROXY. Add .svc, .cluster.local and the ranges of the cluster's Services, pods and nodes to NO_PROXY.",
    }),
  },
  {
    id: 'forwarded-port-closed',
    facts: ['connection-refused'],
    patterns: [/error forwarding port (?<port>\d+)/],
    explain: (error, { port }) => ({
      cause: `cannot forward to port ${port}, on which nothing listens at localhost in the pod`,
      remedy: 'Forward to the port on which the application really listens, and make it listen on 0.0.0.0.',
      commands: [describePod(error)],
    }),
  },
  {
    id: 'upstream-refused',
    facts: ['connection-refused'],
    patterns: [/while connecting to upstream.{0,1000}upstream: "\w+:\/\/(?<backend>(?!127\.)[\d.]{7,15}:\d+)/],
    canPass: true,
    explain: (_, { backend }) => ({
      cause: `sends requests to the backend ${backend}, where nothing listens`,
      remedy:
        "Set the targetPort of the backend's Service to the port on which its container listens, and make that listen on 0.0.0.0, not on 127.0.0.1. If it happens only during rollouts, add a readinessProbe and a short preStop sleep.",
      commands: [showEndpoints],
    }),
  },
  {
    id: 'node-port-refused',
    facts: ['connection-refused'],
    canPass: true,
    explain: ({ port = 0 }) =>
      port >= nodePorts.first && port <= nodePorts.last
        ? {
            cause: `is refused at the node port ${port}, so the Service probably has no ready pod that listens on its targetPort`,
            remedy:
              "Set the Service's targetPort to the port on which the container listens, and its selector to the labels of the pods. Also check that the pods are ready, and that they listen on 0.0.0.0.",
            commands: ['kubectl get endpointslices -A'],
          }
        : undefined,
  },
  {
    id: 'api-service-unreachable',
    facts: failed,
    canPass: true,
    explain: (error) =>
      isApiService(error)
        ? {
            cause: `cannot reach ${serverText(error)}, the address of the Service "kubernetes"`,
            remedy:
              "Check that kube-proxy and the pod network work on its node, that no NetworkPolicy or firewall blocks pods from the API server's real port, and that the pod range does not overlap the nodes' network. With a service mesh, the sidecar must be ready first.",
            commands: ['kubectl get pods -n kube-system -o wide', showPolicies],
          }
        : undefined,
  },
  {
    id: 'api-server-unreachable',
    facts: failed,
    canPass: true,
    explain(error) {
      if (!isApiServer(error) || !unanswered.test(error.line)) return undefined
      const step = isRefused(error)
        ? 'Nothing listens there. Start the cluster, or read the logs of the kubelet, kube-apiserver and etcd on the control plane node.'
        : 'Check that the API server runs and is not overloaded, and that firewalls, its allowed address ranges and any VPN or proxy let this client through.'
      return {
        cause: `cannot reach ${serverText(error)}`,
        remedy: `${step} The address may also have changed. ${newKubeconfig(error)}`,
        commands: ['kubectl config view --minify'],
      }
    },
  },
  {
    id: 'kubelet-unreachable',
    facts: failed,
    patterns: [/:10250\b/],
    canPass: true,
    explain: (error) => ({
      cause: `cannot reach the kubelet at ${serverText(error)}`,
      remedy:
        "Allow port 10250 from the cluster's own addresses to the nodes in the firewall or security group, and check that the kubelet runs. If that is not the node's right address, set the kubelet's --node-ip.",
      commands: ['kubectl get nodes -o wide'],
    }),
  },
  {
    id: 'localhost',
    patterns: [phrases['connection-refused'], phrases['connection-failed'], /connect EADDRNOTAVAIL|Cannot assign requested address/],
    canPass: true,
    isForPods: true,
    explain(error) {
      // The API server reaches etcd at localhost.
      if (/:2379\b|etcd/.test(error.line) || !(isLoopback(error.host) || /\blocalhost\b|through socket|on socket "/.test(error.line)))
        return undefined
      const step =
        "set the server's address to the name of its Service, because localhost is the pod itself. Programs also fall back to localhost if that setting is missing. If the server is a container of the same pod, check its port and its log."
      return {
        cause: `connects to ${error.port ? `port ${error.port} of ` : ''}localhost, where nothing listens`,
        remedy: inPod(error, step),
        commands: [describePod(error)],
      }
    },
  },
  { id: 'connection-refused', facts: ['connection-refused'], canPass: true, explain: refusedConnection },
  { id: 'no-response', facts: ['connection-timeout', 'no-route'], patterns: [connecting], canPass: true, explain: unansweredConnection },
  {
    id: 'connection-failed',
    patterns: [
      phrases['connection-failed'],
      /Error establishing a database connection|no reachable servers|No living connections|Unable to revive connection|AMQPConnectionError|NoNodeAvailableException/,
    ],
    canPass: true,
    isForPods: true,
    explain: (error) => ({
      cause: `cannot connect to ${serverText(error)}`,
      remedy: inPod(
        error,
        "set the server's address to the name and port of its Service. Check that this Service has ready endpoints, and that NetworkPolicies allow the connection.",
      ),
      commands: [showEndpoints, showPolicies],
    }),
  },
]

/** Returns whether the server can be a Service or a pod. An error without an address can be about any server. */
function mayBeInCluster({ host }: LoggedError): boolean {
  if (host === undefined) return true
  return isIpAddress(host) ? isPrivateAddress(host) : isClusterName(host) || !/\.(?:com|org|net|io|dev|cloud)$/.test(host)
}

function refusedConnection(error: LoggedError): Explanation {
  const cause = `cannot connect to ${serverText(error)}, where nothing listens`
  const remedy = 'Check the address and port, and that the server runs and listens on 0.0.0.0, not only on 127.0.0.1.'
  if (isComponent(error) || !mayBeInCluster(error)) return { cause, remedy }
  return {
    cause,
    remedy: `${remedy} A Service refuses connections if its selector matches no ready pod, or if its targetPort is not the server's port. A client that starts before its server must retry.`,
    commands: [showEndpoints],
  }
}

function unansweredConnection(error: LoggedError): Explanation | undefined {
  if (isLoopback(error.host) || (!error.host && !/\bdial|(?:connect(?:ion)?|download) timed? ?out|ETIMEDOUT|no route to/i.test(error.line)))
    return undefined
  const cause = `gets no response from ${serverText(error)}`
  if (isComponent(error))
    return { cause, remedy: 'Check the address, and that routes and firewalls allow the connection.', commands: ['ip route'] }
  const outside =
    "check that its firewall, security group or allowlist admits the cluster's addresses, and that the nodes have a route, NAT gateway or proxy to it."
  const inside =
    "check that NetworkPolicies allow the connection, that the port is the Service's port, and that no firewall blocks the pod network between nodes."
  const remedy = mayBeInCluster(error)
    ? `If the server is in the cluster, ${inside} Otherwise, ${outside}`
    : `The server is outside the cluster, so ${outside} A NetworkPolicy can also block egress.`
  return { cause, remedy, commands: [showPolicies] }
}
