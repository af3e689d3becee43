// An operator with optional bugs. For each ConfigMap with the label "site", it keeps a Secret, a backup and an entry in another namespace.
// It has no dependencies, so that it starts quickly. Usage: operator.mjs [crash | retry | deletion]
import { readFileSync } from 'node:fs'
import { request } from 'node:https'
import { createInterface } from 'node:readline'

const bug = process.argv[2]
const kubeconfig = readFileSync(process.env.KUBECONFIG, 'utf8')
const field = (name) => new RegExp(`${name}: "?([^"\\s]+)`).exec(kubeconfig)[1]
const [ca, cert, key] = ['certificate-authority-data', 'client-certificate-data', 'client-key-data'].map((name) => Buffer.from(field(name), 'base64'))

function send(method, path, body) {
  const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' }
  return new Promise((resolve, reject) => {
    request(`${field('server')}/api/v1/namespaces/${path}`, { method, headers, ca, cert, key }, resolve)
      .on('error', reject)
      .end(body && JSON.stringify(body))
  })
}

/** Returns undefined if the object is missing, or if it already exists. */
async function call(method, path, body) {
  const response = await send(method, path, body)
  const text = Buffer.concat(await response.toArray())
  if (response.statusCode === 404 || response.statusCode === 409) return undefined
  if (response.statusCode >= 300) throw new Error(text)
  return JSON.parse(text)
}

async function retried(work) {
  for (;;)
    try {
      return await work()
    } catch (error) {
      console.error(error.message)
    }
}

async function reconcile(name) {
  const site = await call('GET', `default/configmaps/${name}`)
  if (!site) return call('DELETE', `kube-public/configmaps/${name}`)
  if (site.data?.ready) return
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name, uid: site.metadata.uid }]
  const isNew = await call('POST', 'default/secrets', { metadata: { name, ownerReferences }, stringData: { password: String(Math.random()) } })
  // The bug "crash" takes the first write as proof of the second.
  if (isNew || bug !== 'crash') await call('POST', 'kube-public/configmaps', { metadata: { name, labels: { entry: 'true' } } })
  // The bug "retry" repeats a create that is not idempotent.
  const backup = { metadata: { generateName: `${name}-backup-`, labels: { backup: name }, ownerReferences } }
  const createBackup = () => call('POST', 'default/configmaps', backup)
  if ((await call('GET', `default/configmaps?labelSelector=backup=${name}`)).items.length === 0) await (bug === 'retry' ? retried(createBackup) : createBackup())
  await call('PATCH', `default/configmaps/${name}`, { data: { ready: 'true' } })
}

// The bug "deletion" relies on seeing every deletion in its watch.
const entries = bug === 'deletion' ? [] : (await call('GET', 'kube-public/configmaps?labelSelector=entry')).items
for (const { metadata } of entries) await retried(() => reconcile(metadata.name))
for await (const line of createInterface(await send('GET', 'default/configmaps?labelSelector=site&watch=true')))
  await retried(() => reconcile(JSON.parse(line).object.metadata.name))
