/** The machine's cgroup hierarchies, for tests that look for leftover groups. */
import { hierarchies as mountPoints } from '../../../src/local/linux/namespaces/cgroups.js'

export function hierarchies(): readonly { readonly mount: string }[] {
  return mountPoints().map((mount) => ({ mount }))
}
