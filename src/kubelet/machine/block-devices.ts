/** Reads the names and sizes of block devices from sysfs. */
import { readlinkSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { basename } from 'node:path'

/** sysfs counts in this unit, whatever the device's sector size. */
const sectorBytes = 512

/** Returns undefined if the path is not a block device. */
export async function blockDeviceBytes(path: string): Promise<number | undefined> {
  try {
    const file = await stat(path)
    if (!file.isBlockDevice()) return undefined
    return Number(await readFile(`/sys/dev/block/${numbersOf(file.rdev)}/size`, 'utf8')) * sectorBytes
  } catch {
    return undefined
  }
}

/** Converts "8:0" to "/dev/sda". Returns undefined if it is not a block device. */
export function deviceName(numbers: string): string | undefined {
  try {
    return `/dev/${basename(readlinkSync(`/sys/dev/block/${numbers}`))}`
  } catch {
    return undefined
  }
}

/** Unpacks a device ID from stat(2) into "MAJOR:MINOR". */
export function numbersOf(device: number): string {
  return `${(device >>> 8) & 0xfff}:${(device & 0xff) | ((device >>> 12) & 0xfff00)}`
}
