/**
 * Checks the kernel settings that protectKernelDefaults is about. Quorate's kubelet never changes them. With the field set, the kubelet
 * of Kubernetes exits if one differs. Quorate's only warns, because earlier releases started on such hosts.
 */
import { readFileSync } from 'node:fs'

const expected: Readonly<Record<string, string>> = {
  'vm.overcommit_memory': '1',
  'vm.panic_on_oom': '0',
  'kernel.panic': '10',
  'kernel.panic_on_oops': '1',
  'kernel.keys.root_maxkeys': '1000000',
  'kernel.keys.root_maxbytes': '25000000',
}

/** Returns the value of a kernel setting, or undefined if it cannot be read. */
export type ReadSysctl = (name: string) => string | undefined

/** Returns NAME=VALUE for each setting that does not have the expected value. */
export function missingKernelSettings(read: ReadSysctl = readSysctl): string[] {
  return Object.entries(expected).flatMap(([name, value]) => (read(name) === value ? [] : `${name}=${value}`))
}

function readSysctl(name: string): string | undefined {
  try {
    return readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8').trim()
  } catch {
    return undefined
  }
}
