/** Sets up an operator with a webhook, PostgreSQL with its rows, and five Helm releases. The steps are the same for kind and for Quorate. */
import { retry } from '../../src/base/poll.js'
import { createCa, createLeaf } from '../../src/pki/certificates.js'
import { must, type RunOptions, run } from '../../test/support/programs.js'
import { clock } from '../processes.js'
import { imageOf, releases } from './images.js'

/** The tables of pgbench have this many accounts for each step of its scale. */
const rowsPerScale = 100_000

/** Call it when the cluster has the images. The database and the operator start while Helm installs the releases. */
export async function setUpStack(rows: number, options: RunOptions): Promise<void> {
  const kubectl = (...args: string[]): Promise<string> => must('kubectl', args, options)
  await must('kubectl', ['create', '--filename=-'], { ...options, input: JSON.stringify(await webhookObjects()) })
  await kubectl('apply', '--filename=examples/manifests', '--filename=bench/restore/stack/stack.yaml')
  for (const [name, { port }] of Object.entries(releases))
    await must('helm', ['install', name, 'bench/restore/stack/chart', `--set=image=${imageOf(name)},port=${port}`, '--wait'], options)
  await kubectl('rollout', 'status', 'deployment/site-operator')
  await kubectl('rollout', 'status', 'statefulset/postgres')
  await kubectl('exec', 'postgres-0', '--', 'pgbench', '--initialize', `--scale=${rows / rowsPerScale}`)
  // A Service leads to a pod only some time after that is ready.
  await retry({ clock, timeoutMs: 60_000, intervalMs: 100 }, () => callWebhook(options))
}

/** Throws unless the database has all rows and the webhook responds, both at the first attempt. */
export async function queryStack(rows: number, options: RunOptions): Promise<void> {
  const query = ['exec', 'postgres-0', '--', 'psql', '--tuples-only', '--command=SELECT count(*) FROM pgbench_accounts']
  const count = Number(await must('kubectl', query, options))
  if (count !== rows) throw new Error(`the database has ${count} rows instead of ${rows}`)
  await callWebhook(options)
}

async function callWebhook(options: RunOptions): Promise<void> {
  const site = { apiVersion: 'example.com/v1', kind: 'Site', metadata: { name: 'large' }, spec: { image: imageOf('nginx'), replicas: 10 } }
  const { stderr } = await run('kubectl', ['create', '--validate=false', '--filename=-'], { ...options, input: JSON.stringify(site) })
  if (!stderr.includes('at most 9 replicas')) throw new Error(`the webhook did not reject a Site: ${stderr}`)
}

async function webhookObjects(): Promise<object> {
  const [name, nowMs] = ['site-operator', clock.now()]
  const ca = await createCa('stack-ca', { nowMs })
  const { cert, key } = await createLeaf(ca, { commonName: name, usages: ['server'], dnsNames: [`${name}.default.svc`], nowMs })
  const webhook = {
    name: 'sites.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { service: { namespace: 'default', name, path: '/validate' }, caBundle: btoa(ca.cert) },
    rules: [{ apiGroups: ['example.com'], apiVersions: ['v1'], resources: ['sites'], operations: ['CREATE', 'UPDATE'] }],
  }
  const items = [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { 'tls.crt': cert, 'tls.key': key } },
    { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration', metadata: { name }, webhooks: [webhook] },
  ]
  return { apiVersion: 'v1', kind: 'List', items }
}
