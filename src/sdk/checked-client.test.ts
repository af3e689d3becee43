import { expect, it } from 'vitest'
import { resources, withCluster } from './index.js'
import { configMap, testCluster } from './testdata/objects.js'

it('rejects a misspelled option of any function, and changes nothing', async () => {
  const cluster = await testCluster({ nodes: 0 })
  const [stored] = await cluster.apply(configMap('a'))
  const maps = cluster.client.withUserAgent('other').resource(resources.configMaps)
  const selector = { namespace: 'default', labelSelecter: 'a=b' } as never
  const dry = { dryrun: true } as never
  const calls: [() => unknown, string][] = [
    [() => maps.list(selector), 'labelSelector'],
    [() => maps.watch(selector), 'labelSelector'],
    [() => maps.watchBatches(selector), 'labelSelector'],
    [() => maps.deleteCollection(selector), 'labelSelector'],
    [() => maps.deleteCollection({ namespace: 'default' }, dry), 'dryRun'],
    [() => maps.get('default', 'a', { resourceversion: '1' } as never), 'resourceVersion'],
    [() => maps.create(configMap('b'), dry), 'dryRun'],
    [() => maps.update(configMap('a'), dry), 'dryRun'],
    [() => maps.updateStatus(configMap('a'), dry), 'dryRun'],
    [() => maps.createSubresource('default', 'a', 'token', {}, dry), 'dryRun'],
    [() => maps.patch('default', 'a', { type: 'merge', body: {} }, dry), 'dryRun'],
    [() => maps.patch('default', 'a', { type: 'apply', body: {}, forse: true } as never), 'force'],
    [() => maps.delete('default', 'a', { preconditions: { uuid: 'x' } } as never), 'uid'],
    [() => cluster.client.resource(resources.pods, { metadataonly: true } as never), 'metadataOnly'],
    [() => cluster.client.raw({ method: 'GET', path: '/', header: {} } as never), 'headers'],
    [() => cluster.clientAs({ name: 'alice', group: [] } as never), 'groups'],
    [() => cluster.kubeconfigFor('default/default', { allowDenial: true } as never), 'allowDenials'],
    [() => cluster.setNodes([{ name: 'a', label: {} } as never]), 'labels'],
    [() => cluster.delete({ kind: 'ConfigMap', name: 'a', namepsace: 'other' } as never), 'namespace'],
    [withCluster({ setUp: () => undefined } as never, () => undefined), 'setup'],
  ]
  for (const [call, meant] of calls) await expect(Promise.resolve().then(call)).rejects.toThrow(`Did you mean ${meant}?`)
  const ownerReference = { apiVersion: 'v1', kind: 'ConfigMap', name: 'a', uid: 'u', controller: true }
  expect(await cluster.waitFor(ownerReference)).toEqual(stored)
})
