/** Imports image archives into the container runtime of a host. */
import { containerd } from '../../../../kubelet/runtimes/cri/known-runtimes.js'
import type { Archive } from '../../../linux/container-host/ctr.js'
import { importInto, type RuntimeAddress } from '../../../linux/container-host/runtime-import.js'
import type { Target } from './target.js'

/** An archive can have gigabytes, and all hosts may be unpacking it at the same time. */
const importTimeoutMs = 3_600_000

/** Returns the names of the imported images, which are none if the archive names none. Rejects with the error of the runtime's client. */
export function importImages(
  host: Target,
  archive: Archive,
  architecture: string,
  runtime: RuntimeAddress = containerd,
): Promise<string[]> {
  return importInto(runtime, {
    architecture,
    feed: (argv) => host.must(argv, { stdin: typeof archive === 'function' ? archive() : archive, timeoutMs: importTimeoutMs }),
  })
}
