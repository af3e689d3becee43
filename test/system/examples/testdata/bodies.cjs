// One test that passes and one that fails, for each test runner.
const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'nginx' }] } }

exports.options = { faults: true, timeout: '30s' }

exports.passes = async (cluster) => {
  await cluster.webhook({ resource: { group: '', version: 'v1', resource: 'pods' }, mutate: (object) => (object.metadata.labels = { a: 'b' }) })
  await cluster.inject({ effect: 'Conflict' }, { optional: true })
  await cluster.apply(`${JSON.stringify(pod)}\n---\n`)
  await cluster.waitFor('pod/web', { metadata: { labels: { a: 'b' } }, status: { phase: 'Running' } })
  await cluster.kubeconfigFor('default/default')
  const { status } = await cluster.client.raw({ method: 'GET', path: '/api/v1/namespaces/default/pods/web/log' })
  if (status !== 200) throw new Error(`the logs returned ${status}`)
}

exports.fails = async (cluster) => {
  await cluster.apply({ ...pod, spec: { ...pod.spec, nodeSelector: { disk: 'ssd' } } })
  await cluster.waitFor('pod/web', { status: { phase: 'Running' } }, { timeout: 300 })
}
