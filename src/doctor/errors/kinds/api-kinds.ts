/** The APIs that a cluster does not serve. */
import type { Values } from '../../logs/patterns.js'
import { knownMinors, removedApi, successorOf } from '../../../api/removals/removals.js'
import type { Explanation, Rule } from './failure-kind.js'

/** Matches the groups of Kubernetes itself. Other groups under k8s.io, such as those of snapshots and gateways, are CRDs. */
const builtinVersion =
  /^(?:extensions|apps|batch|policy|autoscaling|(?:networking|rbac\.authorization|apiextensions|admissionregistration|apiregistration|storage|scheduling|certificates|discovery|coordination|events|node|flowcontrol\.apiserver)\.k8s\.io)\//

export const apiKindRules: readonly Rule[] = [
  {
    id: 'no-metrics-api',
    patterns: [/Metrics API not available|\((?:get|list) (?:pods|nodes)\.metrics\.k8s\.io|no metrics returned from resource metrics API/],
    canPass: true,
    explain: () => ({
      cause: 'gets no resource metrics, because metrics-server is not installed or does not work',
      remedy:
        'Install metrics-server. If it is installed, read its log: it must reach each kubelet on port 10250 and trust its certificate, and the API server must reach it.',
      commands: ['kubectl get apiservice.apiregistration.k8s.io v1beta1.metrics.k8s.io'],
    }),
  },
  {
    id: 'missing-request',
    patterns: [/missing request for (?<resource>cpu|memory)/],
    explain: (_, { resource }) => ({
      cause: `cannot compute a utilization, because a container has no ${resource} request`,
      remedy: `Set resources.requests.${resource} on every container of the pods, including sidecars.`,
    }),
  },
  {
    id: 'aggregated-api-down',
    patterns: [
      /(?:complete list of server APIs:|couldn't get resource list for) (?<api>[\w.-]{1,200}\/v\w{1,20})/,
      /unable to handle the request \(\w+ \w+\.(?<api>[\w.-]{1,200})/,
    ],
    canPass: true,
    explain: (_, { api }) => ({
      cause: `cannot discover the API ${api}, whose APIService is not available`,
      remedy:
        'Repair the pods behind that APIService, or the network from the control plane to them. If its add-on was uninstalled, remove the APIService.',
      commands: ['kubectl get apiservices'],
    }),
  },
  {
    id: 'unknown-api',
    facts: ['unknown-api'],
    patterns: [
      /no matches for kind "(?<kind>\w{1,100})" in (?:version|group) "(?<version>[\w./-]{1,200})"/,
      /no matches for (?<version>[\w./-]{1,200}), Resource=/,
      /doesn't have a resource type "(?<kind>[\w.-]{1,200})"/,
      /customresourcedefinitions?\S* "(?<kind>[\w.-]{1,200})" not found/i,
      /could not find the requested resource \(\w+ (?<kind>[a-z\d]{1,100}\.[\w.-]{1,200})/,
      /(?:list|watch) \*?(?<kind>v\d\w*\.(?!PartialObjectMetadata)\w{1,100}): (?:the server could not find|404 page not found)/,
      /ensure CRDs are installed/,
    ],
    // A watch also fails like this while a CRD is being installed or removed.
    explain: ({ line }, values) => ({
      ...unknownApi(values),
      canPass: /could not find the requested resource|404 page not found/.test(line),
    }),
  },
]

function unknownApi({ kind, version }: Values): Explanation {
  const api = [kind, version].filter(Boolean).join(' in ') || 'a kind'
  const commands = ['kubectl api-resources']
  const removed = removedApi(version, kind)
  const successor = removed && successorOf(removed, kind ?? '', knownMinors.last)
  const instead = successor ? successor.apiVersion : 'one that the cluster serves'
  if (version && builtinVersion.test(version))
    return {
      cause: `needs ${api}, which ${removed ? `Kubernetes 1.${removed.minor} has removed` : 'this version of Kubernetes does not serve'}`,
      remedy: `Change apiVersion to ${instead}, or use a release of the chart or program that fits the cluster.${removed && !successor ? ' This kind has no successor, so remove the object or turn it off in the chart.' : ''}`,
      commands,
    }
  return {
    cause: `needs ${api}, which the API server does not serve`,
    remedy:
      'Install the CustomResourceDefinition first, in a release that has this version. If the kind is built in, check its apiVersion, or use a release of the program that fits the version of Kubernetes.',
    commands,
  }
}
