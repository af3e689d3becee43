/** Resizes a memory-backed emptyDir and prints its sizes in MiB. It must run in its own mount namespace. */
import { statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { emptyDirVolume } from '../empty-dir/empty-dir.js'
import { systemMounter } from '../mounter.js'
import type { VolumeRequest } from '../volume-type.js'

const root = process.argv[2] as string
const directory = join(root, 'volume')
const type = emptyDirVolume({ mounter: systemMounter(root), allocatable: () => ({ memory: '1Gi' }) })

function request(sizeLimit: string, memory = '64Mi'): VolumeRequest {
  return {
    pod: { metadata: {}, spec: { resources: { limits: { memory } }, containers: [{ name: 'c' }] } },
    spec: { name: 'v', volume: { name: 'v', emptyDir: { medium: 'Memory', sizeLimit } }, block: false, readOnly: false },
    directory,
    fsGroup: undefined,
  }
}

async function sizeAfter(change: Promise<unknown> | undefined): Promise<number | 'failed'> {
  try {
    await change
  } catch {
    return 'failed'
  }
  const { blocks, bsize } = await statfs(directory)
  return (blocks * bsize) / 2 ** 20
}

const mounted = await sizeAfter(type.setUp(request('8Mi')))
await writeFile(join(directory, 'file'), Buffer.alloc(2 * 2 ** 20))
const sizes = {
  mounted,
  grown: await sizeAfter(type.resize?.(request('16Mi'))),
  cappedByPod: await sizeAfter(type.resize?.(request('16Mi', '12Mi'))),
  belowUsage: await sizeAfter(type.resize?.(request('1Mi'))),
  afterRestart: await sizeAfter(type.setUp(request('4Mi'))),
}
await type.tearDown(directory)
console.log(JSON.stringify(sizes))
