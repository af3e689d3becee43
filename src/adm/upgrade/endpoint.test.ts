import { expect, it } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { defaultCluster } from '../config/defaults.js'
import { nodeFiles } from '../machine/node-files.js'
import { endpointChange, type EndpointFacts, setServer } from './endpoint.js'
import { local } from './testdata/node.js'

const [own, lb] = ['https://192.0.2.1:6443', 'https://lb:6443']
const none = defaultCluster({})
const at = (controlPlaneEndpoint: string) => defaultCluster({ controlPlaneEndpoint })
const single: EndpointFacts = { cluster: none, recorded: none, local, publishedUrl: own, adminUrl: own, controlPlaneCount: 1 }
const balanced: EndpointFacts = { ...single, cluster: at('lb'), recorded: at('lb'), publishedUrl: lb, adminUrl: lb }
const rejected = { error: expect.stringContaining('controlPlaneEndpoint cannot change') }

it.each<[string, EndpointFacts, object]>([
  ['no endpoint', single, {}],
  ['the same endpoint', balanced, {}],
  ['an edited cluster-info', { ...balanced, publishedUrl: 'https://public:6443' }, {}],
  ['an edited cluster-info without a record', { ...balanced, recorded: undefined, publishedUrl: 'https://public:6443' }, {}],
  ['a first endpoint', { ...single, cluster: at('lb') }, { firstUrl: lb }],
  ['a first endpoint without a record', { ...single, cluster: at('lb'), recorded: undefined }, { firstUrl: lb }],
  ['a first endpoint after an interruption', { ...balanced, publishedUrl: own }, { firstUrl: lb }],
  ['another endpoint', { ...balanced, cluster: at('other') }, rejected],
  ['another endpoint without a record', { ...balanced, cluster: at('other'), recorded: undefined }, rejected],
  ['a removed endpoint', { ...balanced, cluster: none }, rejected],
  ["the replacement of a node's address as the endpoint", { ...single, cluster: at('lb'), recorded: at('192.0.2.1') }, rejected],
  ['the same among three nodes without a record', { ...single, cluster: at('lb'), recorded: undefined, controlPlaneCount: 3 }, rejected],
])('evaluates %s', (_, facts, expected) => {
  expect(endpointChange(facts)).toEqual(expected)
})

it('changes only the server of the current context', () => {
  const text = `# mine
clusters:
- name: a
  cluster:
    server: https://a
- name: b
  cluster:
    server: https://b
contexts:
- name: b
  context:
    cluster: b
current-context: b
`
  const files = nodeFiles(scratchDirectory({ 'etc/kubernetes/admin.conf': text }))
  setServer(files, 'admin', lb)
  setServer(files, 'super-admin', lb)
  expect(files.read('/etc/kubernetes/admin.conf')).toBe(text.replace('https://b', lb))
  expect(files.list('/etc/kubernetes')).toEqual(['admin.conf'])
})
