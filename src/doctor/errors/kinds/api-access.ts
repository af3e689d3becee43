/** The requests that the API server does not allow, and the clients that lack its address or their credentials. */
import type { Values } from '../../logs/patterns.js'
import { sh } from '../../../base/shell-word.js'
import { inPod, isComponent, namespaceOf, podFields } from './advice.js'
import type { Explanation, LoggedError, Rule } from './failure-kind.js'
import { isApiServer, newKubeconfig } from './servers.js'

const quote = String.raw`(?:["']|&quot;|&#34;|\\u0022)`
const quoted = (name: string): string => String.raw`${quote}(?<${name}>[\w:.@/*-]{0,200})${quote}`
const scope = `(?: in API group ${quoted('group')})?(?: in (?:the namespace|project) ${quoted('namespace')}|(?<cluster> at the cluster scope))?`
const forSystemUser =
  "Check that this is the right user for the component's kubeconfig, that the default roles and bindings exist, and that its version fits the cluster's."
const showKubeconfig = 'kubectl config view --minify'

const accountOf = (error: LoggedError): string =>
  `system:serviceaccount:${namespaceOf(error)}:${error.live?.pod.spec?.serviceAccountName ?? 'NAME'}`

export const apiAccessRules: readonly Rule[] = [
  {
    id: 'anonymous-request',
    facts: ['request-forbidden'],
    patterns: [/User \W{0,8}system:anonymous/],
    explain: (error) => ({
      cause: 'sends no credentials that the API server knows, so it counts as system:anonymous',
      remedy: `Send a token or a client certificate. A browser has neither, so it needs a proxy that adds them. A pod's token is in /var/run/secrets/kubernetes.io/serviceaccount. ${newKubeconfig(error)}`,
    }),
  },
  {
    id: 'rbac-escalation',
    patterns: [/attempt(?:ing)? to grant (?:RBAC permissions not currently held|extra privileges)/],
    explain: () => ({
      cause: 'tries to grant RBAC permissions that it does not hold itself',
      remedy: 'Apply the role as a cluster administrator, or first grant this user the same permissions, or the verbs escalate and bind.',
      commands: ['kubectl auth can-i --list'],
    }),
  },
  {
    id: 'owner-finalizers',
    patterns: [/cannot set blockOwnerDeletion if an ownerReference/],
    explain: () => ({
      cause: 'may not set an owner on its objects, because RBAC does not let it update the finalizers of that owner',
      remedy: "Add the verb update for the owner's subresource RESOURCE/finalizers to the role of its ServiceAccount.",
    }),
  },
  {
    id: 'request-forbidden',
    facts: ['request-forbidden'],
    patterns: [
      new RegExp(
        String.raw`User ${quoted('user')} cannot (?<verb>\w+) (?:resource ${quoted('resource')}|(?!path)(?<oldResource>[a-z][\w./-]{0,100}))${scope}`,
      ),
      /\bunknown \((?<verb>\w+) (?<resource>[\w.-]{1,200})/,
    ],
    explain: forbiddenRequest,
  },
  {
    id: 'request-forbidden-without-details',
    patterns: [/\b403\b/],
    isForPods: true,
    explain: (error) =>
      /\bKubernetes - 403|kubernetes\.client\.\S*ApiException/i.test(error.line) ||
      (isApiServer(error) && /error|exception|fail|returned/i.test(error.line))
        ? {
            cause: 'has a request that the API server forbids (403)',
            remedy:
              "Add the request's verb and resource to a Role, bind that to the pod's ServiceAccount, and check that serviceAccountName names it.",
            commands: [sh`kubectl auth can-i --list -n ${namespaceOf(error)} --as=${accountOf(error)}`],
          }
        : undefined,
  },
  {
    id: 'cache-not-synced',
    patterns: [
      /timed out waiting for cache to be synced|failed to sync (?:cache|\*v\d\S+): (?:timed out|context deadline)|failed to wait for \S+ caches to sync/,
    ],
    canPass: true,
    explain: (error) => ({
      cause: 'cannot list a kind that it watches, usually because RBAC denies that or the cluster does not serve it',
      remedy:
        'The errors before this one name the kind. Grant its ServiceAccount list and watch on it, or install its CustomResourceDefinition. If the cluster has removed that API version, upgrade the program.',
      commands: [sh`kubectl auth can-i --list -n ${namespaceOf(error)} --as=${accountOf(error)}`],
    }),
  },
  {
    id: 'no-token',
    facts: ['missing-file'],
    patterns: [/\/run\/secrets\/kubernetes\.io\/serviceaccount\b/],
    explain: (error) => ({
      cause: 'has no ServiceAccount token for the API server',
      remedy: `${inPod(error, 'set automountServiceAccountToken: true in the pod template.')} Outside a pod, pass a kubeconfig instead.`,
      commands: [podFields(error, 'automountServiceAccountToken', 'serviceAccountName')],
    }),
  },
  {
    id: 'no-kubeconfig',
    patterns: [
      /connection to the server localhost:8080 was refused|http:\/\/localhost(?::8080)?\/(?:api\?timeout|version|apis\/|openapi\/|api\/v1\/(?:namespaces|nodes|pods)).{0,400}refused/,
      /no configuration has been provided|unable to load in-cluster configuration|Invalid kube-config file|Service host\/port is not set/,
    ],
    explain: (error) => ({
      cause: 'has no kubeconfig, so it does not know the address of the API server',
      remedy: `Set KUBECONFIG or create ~/.kube/config for the user that runs it, because sudo uses the files of root. ${newKubeconfig(error)} A program in a pod must use the in-cluster configuration.`,
      commands: [showKubeconfig],
    }),
  },
  {
    id: 'kubeconfig-unreadable',
    facts: ['permission-denied'],
    patterns: [/error loading config file "(?<file>[\w./-]{1,200})"/],
    explain: (_, { file }) => ({
      cause: `may not read the kubeconfig ${file}`,
      remedy: 'Copy the file to ~/.kube/config, make your user its owner, and point KUBECONFIG at the copy.',
      commands: [sh`ls -l ${file}`],
    }),
  },
  {
    id: 'credential-plugin',
    patterns: [/getting credentials: (?:exec|decoding stdout)|exec plugin: invalid apiVersion|auth plugin has been removed/],
    explain: (error) => ({
      cause: 'cannot run the credential plugin that its kubeconfig names',
      remedy: `Install or upgrade the plugin, and log in to the provider. ${newKubeconfig(error)}`,
      commands: [showKubeconfig],
    }),
  },
  {
    id: 'api-unauthorized',
    patterns: [
      /You must be logged in to the server|server has asked for the client to provide credentials|(?:: |err=")Unauthorized["\]]?(?:\s*$| \w+=)/,
    ],
    explain(error) {
      if (
        !/logged in|provide credentials|[Ff]ailed to (?:list|watch)|[Ee]rror listing|resource lock|API server/.test(error.line) &&
        !isApiServer(error)
      )
        return undefined
      const cause = 'has credentials that the API server rejects (Unauthorized)'
      const onEks = 'On EKS, the IAM role or user needs an access entry, or an entry in the ConfigMap aws-auth.'
      if (error.distribution === 'EKS') return { cause, remedy: onEks, commands: ['aws sts get-caller-identity'] }
      const expired = 'Its token or client certificate has expired, or belongs to another cluster.'
      if (isComponent(error)) return { cause, remedy: `${expired} Renew it, and restart the component.` }
      const remedy = [
        expired,
        newKubeconfig(error),
        inPod(error, 'recreate it, so that it gets a new token.'),
        error.distribution ? '' : onEks,
      ]
      return { cause, remedy: remedy.join(' ').trim() }
    },
  },
  {
    id: 'lease-lost',
    patterns: [/leader ?election lost|failed to renew lease/i],
    canPass: true,
    explain: () => ({
      cause: 'could not renew its leader Lease in time',
      remedy:
        'The API server was slow or unreachable, or the program had too little CPU. Check the API server and etcd, and raise its CPU limit or its lease duration and renew deadline.',
      commands: ["kubectl get --raw '/readyz?verbose'"],
    }),
  },
]

function forbiddenRequest(error: LoggedError, values: Values): Explanation {
  const { user, group, namespace, cluster } = values
  const resource = `${values.resource ?? values.oldResource}`
  // A client reports a watch that fails by its HTTP method.
  const verb = !user && /\bwatch\b/i.test(error.line) ? 'watch' : `${values.verb}`
  const request = `${verb} ${resource}${group ? ` in API group ${group}` : ''}${namespace ? ` in namespace ${namespace}` : (cluster ?? '')}`
  const [, home, account] = /^system:serviceaccount:([^:]+):(.+)$/.exec(user ?? '') ?? []
  const who = account ? `ServiceAccount ${home}/${account}` : user ? `the user ${user}` : 'its ServiceAccount'
  const role = cluster ? 'a ClusterRole, and bind that with a ClusterRoleBinding' : 'a Role or ClusterRole, and bind that'
  // Kubernetes creates the roles of its own components.
  const isSystemUser = /^system:(?:kube-|node:)/.test(user ?? '')
  const advice = [
    `Add the verb ${verb} for ${resource} to ${role} to ${who}.`,
    account === 'default' ? 'The pod uses the default ServiceAccount, so check its serviceAccountName.' : '',
    account && account !== 'default' ? `If a binding exists, check that its subject has the namespace ${home}.` : '',
  ]
  const [type, subresource] = resource.split('/')
  const command = [
    sh`kubectl auth can-i ${verb} ${group ? `${type}.${group}` : type}`,
    subresource ? sh`--subresource=${subresource}` : '',
    cluster ? '-A' : sh`-n ${namespace ?? namespaceOf(error)}`,
    sh`--as=${user ?? accountOf(error)}`,
  ]
  return {
    cause: `may not ${request}, because RBAC does not grant that to ${who}`,
    remedy: isSystemUser ? forSystemUser : advice.filter(Boolean).join(' '),
    commands: [command.filter(Boolean).join(' ')],
    // An API server that starts denies its own components until it has loaded the roles.
    canPass: isSystemUser || /clusterrole\S* "\S+" not found/.test(error.line),
  }
}
