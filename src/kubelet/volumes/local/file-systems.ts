/** Creates and expands the file system of a block device with the host's tools. */
import { open } from 'node:fs/promises'
import { runProgram } from '../../../base/node/run-program.js'

/** The exit status of blkid if it finds no signature. */
const nothingFound = 2

/** Formats a device only if it has no signature of any kind, such as a file system, a partition table or an LVM header. */
export async function formatIfBlank(device: string, type: string, readOnly: boolean): Promise<void> {
  if ((await signaturesOf(device)) !== undefined) return
  if (readOnly) throw new Error(`cannot mount ${device} read-only, because it has no file system`)
  if (!/^\w+$/.test(type)) throw new Error(`cannot format ${device}: "${type}" is not a file system type`)
  await runProgram(`mkfs.${type}`, [...(type.startsWith('ext') ? ['-F', '-m0'] : []), device])
}

/** Expands a mounted file system to the size of its device. */
export async function growFileSystem(device: string, mountPoint: string): Promise<void> {
  const type = /^TYPE=(.*)$/m.exec((await signaturesOf(device)) ?? '')?.[1] ?? ''
  if (type === 'ext3' || type === 'ext4') await runProgram('resize2fs', [device])
  else if (type === 'xfs') await runProgram('xfs_growfs', ['-d', mountPoint])
  else if (type === 'btrfs') await runProgram('btrfs', ['filesystem', 'resize', 'max', mountPoint])
  else throw new Error(`cannot expand the file system "${type}" of ${device}, because only ext3, ext4, xfs and btrfs are supported`)
}

async function signaturesOf(device: string): Promise<string | undefined> {
  // blkid can report a device that it cannot read as blank.
  const file = await open(device)
  try {
    await file.read()
  } finally {
    await file.close()
  }
  try {
    return (await runProgram('blkid', ['-p', '-o', 'export', device])).stdout
  } catch (error) {
    const { code, stderr } = error as { code?: unknown; stderr?: string }
    if (code === nothingFound && !stderr) return undefined
    throw error
  }
}
