/** The names that do not resolve. */
import { sh } from '../../../base/shell-word.js'
import { inPod, isComponent, podFields, theNamed } from './advice.js'
import type { Explanation, LoggedError, Rule } from './failure-kind.js'
import { isApiServer, isClusterName, isIpAddress, newKubeconfig } from './servers.js'

const facts = ['unknown-host', 'dns-unreachable'] as const
const showDnsPods = 'kubectl get pods -n kube-system -l k8s-app=kube-dns -o wide'
const showCorefile = 'kubectl get configmap coredns -n kube-system -o yaml'

/** A resolver's error can also have the address of the DNS server. */
const nameIn = ({ host }: LoggedError): string | undefined => (host && !isIpAddress(host) ? host : undefined)

export const lookupRules: readonly Rule[] = [
  {
    id: 'malformed-host',
    facts,
    patterns: [/(?:lookup|ENOTFOUND|EAI_AGAIN|host(?: name)?:?|UnknownHostException:) ["']?(?:\w+:\/\/|\$\{?\w|(?:undefined|null|None)\b)/],
    explain: (error) => ({
      cause: 'looks up a value that is no host name, such as a URL or the text of an unset variable',
      remedy: `Set the host to a plain name, without a scheme, port or quotes. ${inPod(error, 'check that the variable is in env. Kubernetes expands only $(NAME), and neither $NAME nor the form with braces.')}`,
    }),
  },
  {
    id: 'bridge-not-filtered',
    patterns: [/reply from unexpected source: /],
    explain: () => ({
      cause: "gets its DNS answers from a pod's address instead of the Service's, because bridged traffic bypasses iptables",
      remedy: 'Load the kernel module br_netfilter on each node, and set net.bridge.bridge-nf-call-iptables to 1, also for the next boot.',
      commands: ['lsmod'],
    }),
  },
  {
    id: 'proxy-without-resolver',
    patterns: [/no resolver defined to resolve/],
    explain: () => ({
      cause: 'has a variable in proxy_pass, for which nginx needs a resolver',
      remedy:
        'Add a resolver directive with the DNS Service, and use the full name NAME.NAMESPACE.svc.cluster.local, because that ignores search domains.',
    }),
  },
  {
    id: 'lookup-on-node',
    facts,
    canPass: true,
    explain: (error) =>
      isComponent(error)
        ? {
            cause: `cannot resolve ${theNamed('name', nameIn(error))}`,
            remedy:
              "Check the name, and the DNS servers in the node's /etc/resolv.conf. Programs on a node cannot resolve the names of Services.",
            commands: [sh`getent hosts ${nameIn(error) ?? 'NAME'}`],
          }
        : undefined,
  },
  {
    id: 'api-server-name',
    facts,
    canPass: true,
    explain: (error) =>
      isApiServer(error) && !isClusterName(error.host ?? '') && !error.host?.startsWith('kubernetes.default')
        ? {
            cause: `cannot resolve ${theNamed('name', nameIn(error))} of the API server`,
            remedy: `Correct the server's name in the kubeconfig. The cluster may also have been recreated, or its endpoint resolves only in its private network. ${newKubeconfig(error)}`,
            commands: ['kubectl config view --minify'],
          }
        : undefined,
  },
  {
    id: 'other-resolver',
    facts,
    // These are the resolvers of hosts, clouds and the public, which no cluster uses as its DNS Service.
    patterns: [
      /lookup (?<name>[\w.-]{1,253}\.svc[\w.]{0,60}) on (?<server>127\.0\.0\.\d+|8\.8\.[48]\.[48]|1\.1\.1\.1|168\.63\.129\.16|169\.254\.169\.25[34]):53/,
    ],
    explain: (error, { name, server }) => ({
      cause: `cannot resolve the name ${name}, because it queries ${server} instead of the cluster's DNS`,
      remedy: `Only pods can resolve such names. ${inPod(error, 'set dnsPolicy: ClusterFirst, or ClusterFirstWithHostNet if it has hostNetwork: true.')}`,
      commands: [podFields(error, 'dnsPolicy', 'hostNetwork', 'dnsConfig')],
    }),
  },
  {
    id: 'dns-unreachable',
    facts: ['dns-unreachable'],
    canPass: true,
    explain(error) {
      const name = nameIn(error)
      const step =
        'check that CoreDNS is ready and reaches its upstream servers, that NetworkPolicies allow egress to it on port 53 (UDP and TCP), and that no firewall blocks the pod network between nodes.'
      // A name without a dot that no Service has ends at the upstream server, which often fails instead of denying it.
      const service =
        name && isClusterName(name) && !/timeout|refused/.test(error.line) ? ` Also check that the Service ${name} exists.` : ''
      return {
        cause: `gets no answer from DNS for ${theNamed('name', name)}`,
        remedy: inPod(error, step) + service,
        commands: [showDnsPods, 'kubectl get networkpolicies -A'],
      }
    },
  },
  { id: 'unknown-name', facts: ['unknown-host'], canPass: true, explain: unknownName },
]

function unknownName(error: LoggedError): Explanation {
  const name = nameIn(error)
  const cause = `cannot resolve ${theNamed('name', name)}`
  const [, ordinalPod] = /^([a-z][\w-]*-\d+)\.[a-z]/.exec(name ?? '') ?? []
  if (ordinalPod && isClusterName(name ?? ''))
    return {
      cause: `${cause}, which exists only while the pod ${ordinalPod} of a StatefulSet is ready`,
      remedy:
        "Bring that pod back to ready. If the pods need each other to start, set publishNotReadyAddresses in their headless Service. Also check that the StatefulSet's serviceName names that Service.",
      commands: ['kubectl get endpointslices -A'],
    }
  if (name?.endsWith('.cluster.local') && !/\.(?:svc|pod)\./.test(name))
    return { cause: `${cause}, which lacks ".svc"`, remedy: 'Use the form NAME.NAMESPACE.svc.cluster.local.' }
  const service =
    'correct the name, or create the Service. One in another namespace needs the form NAME.NAMESPACE, and a headless Service has records only for ready pods, unless it sets publishNotReadyAddresses. If the Service exists, check CoreDNS.'
  // A name with one dot can be NAME.NAMESPACE, POD.SERVICE or a public domain.
  const isOutside = name !== undefined && !isClusterName(name) && /\.(?:com|org|net|io|dev|cloud|edu|gov|internal|[a-z]{2})$/.test(name)
  if (!isOutside) return { cause, remedy: inPod(error, service), commands: ['kubectl get services -A', showDnsPods] }
  const step =
    'check that CoreDNS runs, and forwards to DNS servers that know the name. A private zone needs a forward rule in the Corefile, or hostAliases in the pod.'
  return {
    cause: `${cause}, which is outside the cluster`,
    remedy: `Check the spelling. ${inPod(error, step)}`,
    commands: [showDnsPods, showCorefile],
  }
}
