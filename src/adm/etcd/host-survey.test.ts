import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { storedDatabase } from '../../storage/etcd/fence/testdata/databases.js'
import { nodeFiles } from '../machine/node-files.js'
import { hostSurvey } from './host-survey.js'
import { memberServicePath } from './own-member.js'

const own = '--advertise-client-urls=http://a:12379,http://127.0.0.1:12379 --data-dir=/data'
const surveyOf = (flags, contents = {}, given = {}, defaults) =>
  hostSurvey(given, nodeFiles(scratchDirectory({ [memberServicePath]: flags, ...contents })), 'clock', defaults)

it.each([
  ['the configured endpoints', {}, undefined, ['http://a:12379', 'http://127.0.0.1:12379'], false],
  ['the default endpoints', {}, ['http://d:1'], ['http://d:1'], false],
  ['named endpoints, which may be another cluster', { endpoints: ['http://b:1'] }, ['http://d:1'], ['http://b:1'], true],
])('uses %s', (_, given, defaults, endpoints, isExplicit) => {
  const survey = surveyOf(own, {}, given, defaults)
  expect(survey).toMatchObject({ access: { endpoints }, isExplicit, clock: 'clock' })
  expect([survey.host?.clientUrl, survey.localError()]).toEqual([isExplicit ? undefined : 'http://a:12379', undefined])
})

it.each(['--advertise-client-urls=http://a:1', '--data-dir=/data'])('knows nothing of a member with only %s', (flags) => {
  expect(surveyOf(flags, {}, {}, ['http://d:1']).host).toBeUndefined()
})

it.each([
  ['its own', { member: 'joining', 'member-until-2': 'pair' }, ['', 'a']],
  ['the latest that was set aside', { member: undefined, 'member-until-1': 'joining', 'member-until-2': 'pair' }, ['a', 'b']],
  ['an earlier one that is readable', { 'member-until-1': 'joining', 'member-until-2': undefined }, ['', 'a']],
  ['no other directory', { default: 'pair' }, []],
])('reads %s data', (_, directories, names) => {
  const contents = Object.entries(directories).map(([name, database]) => [
    `data/${name}/snap/db`,
    database ? storedDatabase(database) : 'damaged',
  ])
  const { members } = surveyOf(own, Object.fromEntries(contents)).host.storedView()
  expect(members.map(({ name }) => name).toSorted()).toEqual(names)
})

it.each([
  [`${own} --initial-cluster=b=https://b:2380,c=https://[fd00::3]:2380,broken`, ['http://b:12379', 'http://[fd00::3]:12379']],
  [own, []],
  ['--advertise-client-urls=broken --data-dir=/data --initial-cluster=b=https://b:2380', []],
])('guesses the client URLs from %s', async (flags, urls) => {
  expect(await surveyOf(flags, {}, {}, ['http://d:1']).host.otherUrls()).toEqual(urls)
})

it("reads the members from the API's cache", async () => {
  const requests = []
  const pod = (urls) => ({ metadata: { annotations: urls && { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': urls } } })
  const server = createServer((request, response) => {
    requests.push(new URL(request.url, 'http://api'))
    response.setHeader('content-type', 'application/json')
    response.end(JSON.stringify({ metadata: {}, items: [pod('https://b:2379,https://b2:2379'), pod(undefined)] }))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => server.close())
  await once(server, 'listening')
  const kubeconfig = {
    'current-context': 'it',
    clusters: [{ name: 'it', cluster: { server: `http://127.0.0.1:${server.address().port}` } }],
    users: [{ name: 'it', user: {} }],
    contexts: [{ name: 'it', context: { cluster: 'it', user: 'it' } }],
  }
  const { host } = surveyOf(own, { 'etc/kubernetes/admin.conf': JSON.stringify(kubeconfig) })
  expect(await host.otherUrls()).toEqual(['https://b:2379', 'https://b2:2379'])
  expect(requests.map(({ pathname, searchParams }) => [pathname, Object.fromEntries(searchParams)])).toEqual([
    ['/api/v1/namespaces/kube-system/pods', { labelSelector: 'component=etcd,tier=control-plane', resourceVersion: '0' }],
  ])
})
