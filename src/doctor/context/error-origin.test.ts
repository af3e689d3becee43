import { afterAll, beforeAll, expect, test } from 'vitest'
import { examineCluster } from '../run/doctor.js'
import { deploymentOf, resources, startPatient } from '../testdata/patient.js'
import { withScriptedLogs } from '../testdata/scripted-logs.js'

const healthy = {
  log: 'curl: (22) The requested URL returned error: 503 (http://edge/)',
  upstream: 'api:80',
  selector: { app: 'api' },
  peer: 'edge',
  protected: 'api',
  allowed: 9000,
  map: 'proxy',
}

/** Each row changes one field of an application in which only the client logs an error: client, then edge, then api. */
const rows = [
  [{ upstream: 'api:81' }, /edge cannot reach api:81 \(line 1 in key proxy.conf of ConfigMap \S+\): Service api exposes only port 80$/],
  [{ upstream: 'appi:80' }, /line 1 in key proxy.conf .*: Service \S+\/appi does not exist$/],
  [{ peer: 'db' }, /NetworkPolicy \S+\/allow requires podSelector app=db, but Deployment \S+\/edge has the labels app=edge$/],
  [{ protected: 'client' }, /NetworkPolicy \S+\/allow has the port, but its podSelector app=client misses Deployment \S+\/api/],
  [{ allowed: 9001 }, /NetworkPolicy \S+\/allow allows port 9001 with protocol TCP, but Service api uses targetPort 9000$/],
  [{ map: 'porxy' }, /the name in its volume config is similar to ConfigMap proxy$/],
  [{}, /error: 503 \(http:\/\/edge\/\)$/],
  [{ selector: {}, log: 'error: out of luck' }, /out of luck$/],
  [{ selector: {}, log: 'error: 503 from https://pay.example.com/' }, /pay.example.com\/$/],
  [{ selector: {}, log: '' }, /^healthy$/],
].map(([change, expected], at) => ({ change, expected, namespace: `shop-${at}` }))

let patient
beforeAll(async () => {
  patient = await startPatient({ nodes: 1 })
  for (const { namespace, change } of rows) await install(namespace, { ...healthy, ...Object(change) })
  await patient.clock.advance(150_000)
})
afterAll(() => patient.stop())

async function install(namespace, fields) {
  const create = (of, name, object) => patient.client.resource(of).create({ ...object, metadata: { namespace, name } })
  const deploy = (name, container, { annotations, volumes } = {}) =>
    create(
      resources.deployments,
      name,
      deploymentOf(name, 1, { annotations, spec: { volumes, containers: [{ name: 'main', image: name, ...container }] } }),
    )
  const podsOf = (app) => ({ podSelector: { matchLabels: { app } } })
  await patient.client.resource(resources.namespaces).create({ metadata: { name: namespace } })
  await create(resources.configMaps, 'proxy', { data: { 'proxy.conf': `server ${fields.upstream}` } })
  await create(resources.services, 'edge', { spec: { selector: { app: 'edge' }, ports: [{ port: 80 }] } })
  await create(resources.services, 'api', { spec: { selector: fields.selector, ports: [{ port: 80, targetPort: 9000 }] } })
  await create(resources.networkPolicies, 'deny', { spec: podsOf('api') })
  const ingress = [{ from: [podsOf(fields.peer)], ports: [{ port: fields.allowed }] }]
  await create(resources.networkPolicies, 'allow', { spec: { ...podsOf(fields.protected), ingress } })
  await deploy('api', { args: ['--port', '9000'] })
  const volumes = [{ name: 'config', configMap: { name: fields.map } }]
  await deploy('edge', { volumeMounts: [{ name: 'config', mountPath: '/etc/proxy' }] }, { volumes })
  const annotations = fields.log ? { 'sim.quorate.dev/exit-code': '1', 'sim.quorate.dev/logs': fields.log } : {}
  await deploy('client', { args: ['http://edge/'] }, { annotations })
}

test.each(rows)('the headline for $change', async ({ namespace, expected }) => {
  const { causes, verdict } = await examineCluster(withScriptedLogs(patient.client), { nowMs: patient.clock.now(), namespace })
  expect(causes[0]?.cause ?? verdict).toMatch(expected)
})
