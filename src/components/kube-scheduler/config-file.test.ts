import { expect, it } from 'vitest'
import { node, pod } from '../../scheduler/testdata/scheduler.js'
import { TestCluster } from '../../scheduler/testdata/cluster.js'
import { checkSchedulerFile } from './config-file.js'

const header = 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n'
const check = (profile: string) => checkSchedulerFile(`${header}profiles: [{ ${profile} }]`, 'config.yaml')
const withArgs = (name: string, args: string) => `pluginConfig: [{ name: ${name}, args: { ${args} } }]`

const ratio = (shape: string) => `scoringStrategy: { type: RequestedToCapacityRatio, requestedToCapacityRatio: { shape: [${shape}] } }`
const spread = (constraints: string) => `defaultingType: List, defaultConstraints: [${constraints}]`
const byZone = '{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule }'
const required = (expression: string) =>
  `addedAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [${expression}] }] } }`
const preferred = (term: string) => `addedAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [${term}] }`

it.each([
  ['NodeResourcesFit', 'scoringStrategy: { type: most }', 'pluginConfig[0].args.scoringStrategy.type: Unsupported value: "most"'],
  ['NodeResourcesFit', 'scoringStrategy: { resources: [{ name: cpu, weight: 101 }] }', 'weight: Invalid value: 101'],
  ['NodeResourcesFit', 'scoringStrategy: { type: RequestedToCapacityRatio }', 'shape: Required value'],
  ['NodeResourcesFit', 'scoringStrategy: { type: MostAllocated, requestedToCapacityRatio: {} }', 'requestedToCapacityRatio: Forbidden'],
  ['NodeResourcesFit', ratio('{ utilization: 50 }, { utilization: 50 }'), 'shape[1].utilization: Invalid value: 50'],
  ['NodeResourcesFit', ratio('{ score: 11 }'), 'score: Invalid value: 11'],
  ['NodeResourcesFit', 'ignoredResources: [a b]', 'ignoredResources[0]: Invalid value'],
  ['NodeResourcesFit', 'ignoredResourceGroups: [example.com/gpu]', 'ignoredResourceGroups[0]: Invalid value'],
  ['NodeResourcesFit', 'kind: NodeAffinityArgs', 'kind: Unsupported value'],
  ['NodeResourcesBalancedAllocation', 'resources: [{ name: cpu, weight: 2 }]', 'must be 1'],
  ['NodeResourcesBalancedAllocation', 'resources: [{ name: cpu }, { name: cpu }]', 'resources[1].name: Duplicate value'],
  ['DefaultPreemption', 'minCandidateNodesPercentage: 101', 'Invalid value: 101'],
  ['DefaultPreemption', 'minCandidateNodesAbsolute: -1', 'Invalid value: -1'],
  ['DefaultPreemption', 'minCandidateNodesPercentage: 0, minCandidateNodesAbsolute: 0', 'Invalid value: 0'],
  ['InterPodAffinity', 'hardPodAffinityWeight: 101', 'Invalid value: 101'],
  ['PodTopologySpread', 'defaultingType: list', 'Unsupported value: "list"'],
  ['PodTopologySpread', `defaultConstraints: [${byZone}]`, 'defaultingType: Invalid value: "System"'],
  ['PodTopologySpread', spread('null'), /maxSkew: Invalid.*topologyKey: Required.*whenUnsatisfiable: Required/],
  ['PodTopologySpread', spread('{ maxSkew: one }'), 'maxSkew: must be an integer'],
  ['PodTopologySpread', spread('{ labelSelector: {} }'), 'labelSelector: Forbidden'],
  ['PodTopologySpread', spread(`${byZone}, ${byZone}`), 'defaultConstraints[1]: Duplicate value'],
  ['NodeAffinity', required('{ key: a, operator: in, values: [b] }'), 'operator: Invalid value: "in"'],
  ['NodeAffinity', required('{ key: a, operator: Gt, values: [b] }'), 'must be an integer'],
  ['NodeAffinity', preferred('{ weight: 1, preference: { matchExpressions: [{ key: a, operator: In }] } }'), 'values: Required'],
  ['VolumeBinding', 'bindTimeoutSeconds: -1', 'Invalid value: -1'],
  ['VolumeBinding', 'shape: [{ utilization: 101 }]', 'Invalid value: 101'],
  ['DynamicResources', 'bindingTimeout: 10ms', 'Invalid value: "10ms"'],
  ['DynamicResources', 'filterTimeout: -1s', 'Invalid value: "-1s"'],
])('rejects %s with %s', (name, args, error) => {
  expect(() => check(withArgs(name, args))).toThrow(error)
})

it('rejects two configurations of one plugin', () => {
  expect(() => check('pluginConfig: [{ name: NodeAffinity }, { name: NodeAffinity }]')).toThrow('pluginConfig[1]: Duplicate value')
})

it.each([
  'plugins: { score: null }',
  withArgs('NodeResourcesFit', 'scoringStrategy: null'),
  withArgs('NodeResourcesFit', 'kind: NodeResourcesFitArgs, scoringStrategy: { resources: [{ name: cpu, weight: 0 }] }'),
  withArgs('NodeResourcesFit', ratio('{ score: 10 }, { utilization: 100 }')),
  withArgs('NodeResourcesBalancedAllocation', 'resources: null'),
  withArgs('PodTopologySpread', 'defaultingType: List, defaultConstraints: null'),
  withArgs('PodTopologySpread', spread(byZone)),
  withArgs('NodeAffinity', preferred('{ weight: 1 }')),
  withArgs('DefaultPreemption', 'minCandidateNodesPercentage: 0'),
])('schedules a pod with %s', (text) => {
  const [profile = {}] = check(text).config.profiles
  expect(new TestCluster([node('a'), node('b')], { profile }).choose(pod('p'))).toMatch(/^[ab]$/)
})

it.each([
  ['', true],
  ['plugins: { bind: { enabled: [{ name: DeferredPodScheduling }] } }', true],
  ['plugins: { bind: { disabled: [{ name: "*" }], enabled: [{ name: DefaultBinder }] } }', false],
  ['plugins: { multiPoint: { disabled: [{ name: DeferredPodScheduling }] } }', false],
])('with the profile { %s }, evaluates deferred resizes: %s', (text, isEvaluated) => {
  const { config, ignored } = check(text)
  expect(ignored).toEqual([])
  expect(new TestCluster([], { profile: config.profiles[0] }).profile.options.resizeFilter.length > 0).toBe(isEvaluated)
})

it('rejects percentageOfPlacementsToScore, whose feature gate is off', () => {
  expect(() => check('percentageOfPlacementsToScore: 50')).toThrow('profiles[0].percentageOfPlacementsToScore: Forbidden')
  expect(() => checkSchedulerFile(`${header}percentageOfPlacementsToScore: 0`, 'config.yaml')).toThrow('Forbidden')
  expect(check('percentageOfPlacementsToScore: null, plugins: { placementFeasible: {}, podGroupPostFilter: {} }').ignored).toEqual([])
})
