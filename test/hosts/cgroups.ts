/** What tests do with the cgroups of a host, beyond what the product does. */
import { existsSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { hierarchies as mountPoints } from '../../src/local/namespaces/cgroups.js'

export function hierarchies(): readonly { readonly mount: string }[] {
  return mountPoints().map((mount) => ({ mount }))
}

/** By default, all hosts together get the CPU share of one process. This gives them that of ten, so other tests cannot starve them. */
export function raiseCpuWeight(groups: readonly string[]): void {
  const weights = { 'cpu.shares': 10 * 1024, 'cpu.weight': 10 * 100 }
  for (const group of groups.flatMap((path) => [dirname(path), path]))
    for (const [file, weight] of Object.entries(weights))
      if (existsSync(join(group, file))) writeFileSync(join(group, file), String(weight))
}
