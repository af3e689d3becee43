import { expect, it } from 'vitest'
import { manifestPath } from '../manifests/manifests.js'
import { ownerOf } from '../phases/init/context.js'
import { manifestPatches, patchesDirectory } from './patches.js'
import { etcdVersion, initNode } from './testdata/node.js'

it("reads flags as an upgrade does: in args, and with their value in the next word, which leaves out a node's own address", async () => {
  const context = await initNode()
  const { files } = context
  const path = manifestPath('kube-apiserver')
  const args = '    args: [--event-ttl, 2h, --advertise-address, 192.0.2.9]\n'
  files.write(path, (files.read(path) ?? '').replace('    image:', `${args}    image:`))

  const patches = [...manifestPatches(files, ownerOf(context), etcdVersion)].filter(([, text]) => text !== '[]' && text !== '{}')

  const added = [{ op: 'add', path: '/spec/containers/0/command/-', value: '--event-ttl=2h' }]
  expect(patches).toEqual([[`${patchesDirectory}/kube-apiserver0+json.json`, JSON.stringify(added)]])
})
