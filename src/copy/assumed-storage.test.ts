import { expect, it } from 'vitest'
import { withAssumedStorage } from './assumed-storage.js'
import { readFileCopy } from './read/files.js'
import { exported, fileWith } from './read/testdata/files.js'

const claim = (storageClassName?: string) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: `of-${storageClassName}` },
  spec: { storageClassName },
})
const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'static' }, spec: {} }
const ownClass = exported('storage.k8s.io/v1', 'StorageClass', 'slow', { provisioner: 'example.com/disk' })
const pending = (spec = {}) => exported('v1', 'PersistentVolumeClaim', 'pending', { spec })
const [noDefault, noNamed] = [/no default StorageClass/, /refer to StorageClass/]

it.each([
  ['only Nodes', [claim(), claim('fast')], {}, ['assumed-default', 'fast'], []],
  ['no claim', [], {}, [], []],
  ['a volume without a class', [claim(), volume], {}, [], []],
  ['classes', [claim(), claim('fast'), ownClass], {}, [], [noNamed, noDefault]],
  ['an empty list of classes', [claim()], { listedKinds: ['StorageClass'] }, [], [noDefault]],
  ['no files', [claim()], { input: undefined }, [], [noDefault]],
  ['a Pending claim', [claim(), pending()], {}, [], [noDefault]],
  ['a stored claim of another class', [claim(), pending({ storageClassName: 'slow' })], {}, ['assumed-default'], [noNamed]],
])('a source with %s gets the classes that it may lack, or a warning', async (_, objects, fields, names, warnings) => {
  const copy = { ...(await readFileCopy([fileWith([exported('v1', 'Node', 'a'), ...objects])])), ...fields }
  const { manifests, assumptions, gaps } = withAssumedStorage(copy, [])
  expect(manifests.filter(({ kind }) => kind === 'StorageClass').map(({ metadata }) => metadata.name)).toEqual(names)
  expect(assumptions.filter((text) => text.includes('StorageClass'))).toHaveLength(names.length)
  expect(gaps.filter(({ kind }) => kind === 'StorageClass').map(({ message }) => message)).toEqual(
    warnings.map((each) => expect.stringMatching(each)),
  )
})

it('the claims of --apply count too', async () => {
  const copy = await readFileCopy([fileWith([exported('v1', 'Node', 'a')])])
  expect(withAssumedStorage(copy, [claim('fast')]).manifests).toMatchObject([{ metadata: { name: 'fast' } }])
})
