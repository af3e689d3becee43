import { expect, it } from 'vitest'
import { zoneLabel } from '../api/well-known.js'
import { withAssumedNodes } from './assumed-nodes.js'
import { readFileCopy } from './read/files.js'
import { exported, fileWith } from './read/testdata/files.js'

const claim = (name, spec) => ({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec })
const assume = async (objects, options) => withAssumedNodes(await readFileCopy([fileWith(objects)]), options)

it('adds a worker for each zone and the missing classes, and states only that', async () => {
  const claims = [
    claim('a', { storageClassName: 'fast' }),
    claim('b', { storageClassName: 'shared', accessModes: ['ReadWriteMany'] }),
    claim('c', { storageClassName: '' }),
  ]
  const { manifests, gaps, assumptions } = await assume(claims, { zones: ['x', 'y', 'z'] })
  expect(
    manifests.slice(0, -claims.length).map(({ metadata, provisioner }) => [metadata.name, provisioner ?? metadata.labels[zoneLabel]]),
  ).toEqual([
    ['worker-1', 'x'],
    ['worker-2', 'y'],
    ['worker-3', 'z'],
    ['assumed-default', 'disk.sim.quorate.dev'],
    ['fast', 'disk.sim.quorate.dev'],
    ['shared', 'file.sim.quorate.dev'],
  ])
  expect(gaps).toEqual([])
  expect(assumptions?.join(' ')).toMatch(/3 Linux workers in 3 zones.*StorageClass fast/)
})

it.each([
  ['without Nodes', exported('v1', 'Node', 'a'), { workers: 1 }],
  ['already run', exported('v1', 'Pod', 'a', { spec: { nodeName: 'a' } }), { workers: 1 }],
  ['out of range', claim('a', {}), { workers: 1, zones: ['x', 'y'] }],
])('rejects a conflict: %s', async (message, object, options) => {
  await expect(assume(object, options)).rejects.toThrow(message)
})

it('adds the class and the driver of a claim that only a change has', async () => {
  const changes = [claim('b', { storageClassName: 'fast', accessModes: ['ReadWriteOnce'] })]
  const { manifests } = withAssumedNodes(await readFileCopy([fileWith(claim('a', {}))]), { workers: 1 }, changes)
  expect(manifests.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual(
    expect.arrayContaining(['StorageClass fast', 'CSIDriver disk.sim.quorate.dev']),
  )
})
