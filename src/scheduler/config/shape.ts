/** The fields of a KubeSchedulerConfiguration file. */
import type { Shape } from '../../api/codec/config-shape.js'

const plugins: Shape = { list: { fields: { name: 'string', weight: 'integer' } } }
const extensionPoints = [
  'preEnqueue',
  'queueSort',
  'preFilter',
  'filter',
  'postFilter',
  'preScore',
  'score',
  'reserve',
  'permit',
  'preBind',
  'bind',
  'postBind',
  'multiPoint',
  'placementGenerate',
  'placementScore',
  'placementFeasible',
  'podGroupPostFilter',
]
const resources: Shape = { list: { fields: { name: 'string', weight: 'integer' } } }
const utilizationPoints: Shape = { list: { fields: { utilization: 'integer', score: 'integer' } } }
const requirements: Shape = { list: { fields: { key: 'string', operator: 'string', values: { list: 'string' } } } }
const nodeSelectorTerm: Shape = { fields: { matchExpressions: requirements, matchFields: requirements } }
const spreadConstraint: Shape = {
  fields: {
    maxSkew: 'integer',
    topologyKey: 'string',
    whenUnsatisfiable: 'string',
    labelSelector: 'any',
    minDomains: 'integer',
    nodeAffinityPolicy: 'string',
    nodeTaintsPolicy: 'string',
    matchLabelKeys: { list: 'string' },
  },
}

/** The arguments of all plugins together. */
const pluginArgs: Shape = {
  fields: {
    apiVersion: 'string',
    kind: 'string',
    minCandidateNodesPercentage: 'integer',
    minCandidateNodesAbsolute: 'integer',
    hardPodAffinityWeight: 'integer',
    ignorePreferredTermsOfExistingPods: 'boolean',
    ignoredResources: { list: 'string' },
    ignoredResourceGroups: { list: 'string' },
    scoringStrategy: { fields: { type: 'string', resources, requestedToCapacityRatio: { fields: { shape: utilizationPoints } } } },
    defaultConstraints: { list: spreadConstraint },
    defaultingType: 'string',
    resources,
    bindTimeoutSeconds: 'integer',
    shape: utilizationPoints,
    addedAffinity: {
      fields: {
        requiredDuringSchedulingIgnoredDuringExecution: { fields: { nodeSelectorTerms: { list: nodeSelectorTerm } } },
        preferredDuringSchedulingIgnoredDuringExecution: { list: { fields: { weight: 'integer', preference: nodeSelectorTerm } } },
      },
    },
    filterTimeout: 'duration',
    bindingTimeout: 'duration',
  },
}

const profile: Shape = {
  fields: {
    schedulerName: 'string',
    percentageOfNodesToScore: 'integer',
    percentageOfPlacementsToScore: 'integer',
    plugins: { fields: Object.fromEntries(extensionPoints.map((point) => [point, { fields: { enabled: plugins, disabled: plugins } }])) },
    pluginConfig: { list: { fields: { name: 'string', args: pluginArgs } } },
  },
}

const extender: Shape = {
  fields: {
    urlPrefix: 'string',
    filterVerb: 'string',
    prioritizeVerb: 'string',
    preemptVerb: 'string',
    bindVerb: 'string',
    weight: 'integer',
    enableHTTPS: 'boolean',
    tlsConfig: {
      fields: {
        insecure: 'boolean',
        serverName: 'string',
        certFile: 'string',
        keyFile: 'string',
        caFile: 'string',
        certData: 'string',
        keyData: 'string',
        caData: 'string',
      },
    },
    httpTimeout: 'duration',
    nodeCacheCapable: 'boolean',
    managedResources: { list: { fields: { name: 'string', ignoredByScheduler: 'boolean' } } },
    ignorable: 'boolean',
  },
}

export const schedulerConfigShape: Shape = {
  fields: {
    apiVersion: 'string',
    kind: 'string',
    parallelism: 'integer',
    leaderElection: {
      fields: {
        leaderElect: 'boolean',
        leaseDuration: 'string',
        renewDeadline: 'string',
        retryPeriod: 'string',
        resourceLock: 'string',
        resourceName: 'string',
        resourceNamespace: 'string',
      },
    },
    clientConnection: {
      fields: { kubeconfig: 'string', acceptContentTypes: 'string', contentType: 'string', qps: 'any', burst: 'integer' },
    },
    enableProfiling: 'boolean',
    enableContentionProfiling: 'boolean',
    percentageOfNodesToScore: 'integer',
    percentageOfPlacementsToScore: 'integer',
    podInitialBackoffSeconds: 'integer',
    podMaxBackoffSeconds: 'integer',
    profiles: { list: profile },
    extenders: { list: extender },
    delayCacheUntilActive: 'boolean',
  },
}
