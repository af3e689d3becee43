/** The mistakes in a kubeconfig, and the requests that do not get through the API server to a kubelet. */
import type { Rule } from './failure-kind.js'

const showNodes = 'kubectl get nodes -o wide'

export const clientRules: readonly Rule[] = [
  {
    id: 'incomplete-kubeconfig',
    patterns: [
      /no server found for cluster|cluster has no server defined|context was not found for specified context/,
      /context "[^"]{1,200}" does not exist|no context exists with the name|current-context is not set/,
    ],
    explain: () => ({
      cause: 'uses a kubeconfig that lacks the context, or the cluster and its server',
      remedy:
        'Check which file it reads. Add the entry with "kubectl config set-cluster NAME --server URL" or "set-context", and select it with "use-context". Pass --kubeconfig to edit another file than your own.',
      commands: ['kubectl config get-contexts'],
    }),
  },
  {
    id: 'node-name-unresolved',
    facts: ['unknown-host'],
    patterns: [/:10250\b|error dialing backend/],
    explain: ({ host }) => ({
      cause: `cannot reach a kubelet, because the node's name${host ? ` ${host}` : ''} is not in DNS`,
      remedy:
        'Pass --kubelet-preferred-address-types=InternalIP to the API server or to metrics-server, whichever calls the kubelet. Alternatively, add the names of the nodes to DNS.',
      commands: [showNodes],
    }),
  },
  {
    id: 'wrong-kubelet',
    patterns: [/unable to upgrade connection: pod does not exist/],
    explain: () => ({
      cause: 'reaches a kubelet that does not have the pod, usually because several nodes have the same InternalIP',
      remedy: "Pass each kubelet its node's own address in --node-ip, and restart it.",
      commands: [showNodes],
    }),
  },
  {
    id: 'no-kubelet-scraped',
    patterns: [/no metrics to serve|no metrics known for node/],
    canPass: true,
    explain: () => ({
      cause: 'has collected no metrics from the kubelets',
      remedy:
        "The error before this one has the reason. Usually, the cluster's CA has not signed the kubelets' certificates. Set serverTLSBootstrap for the kubelets and approve their requests, or in a test cluster pass --kubelet-insecure-tls to metrics-server.",
    }),
  },
  {
    id: 'runtime-endpoint',
    patterns: [/make sure you are running as root and the endpoint has been started|validate service connection: /],
    explain: () => ({
      cause: "cannot connect to the container runtime's socket",
      remedy: 'Start the runtime, run the command as root, and set runtime-endpoint in /etc/crictl.yaml to the socket of that runtime.',
    }),
  },
]
