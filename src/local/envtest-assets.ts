/**
 * The programs that controller-runtime's envtest starts, as this package has them: `kube-apiserver` and `etcd`, and the machine's own
 * `kubectl`. Scripts, so that they hold as long as Node and this package stay where they are; they are written anew each time.
 */
import { join } from 'node:path'
import { shellWord } from '../base/shell-word.js'
import { QuorateError } from '../base/errors.js'
import { writeFileWhole } from '../base/node/files.js'
import type { LocalContext } from './context.js'

const ownPrograms = ['kube-apiserver', 'etcd']

/** Returns the directory, for KUBEBUILDER_ASSETS. Throws QuorateError on Windows, where envtest wants programs of the system's own kind. */
export function writeEnvtestAssets({ home, platform, launcher }: LocalContext): string {
  if (platform.os === 'win32')
    throw new QuorateError(
      'NotOnWindows',
      'envtest is not supported on Windows: it needs kube-apiserver.exe and etcd.exe, but Quorate provides shell scripts',
      {
        remedy: 'Run the tests in WSL, or create a cluster with `quorate up` and set UseExistingCluster in envtest.',
      },
    )
  const dir = join(home, 'envtest')
  const write = (name: string, ...command: readonly string[]) =>
    writeFileWhole(join(dir, name), `#!/bin/sh\nexec ${command.map(shellWord).join(' ')} "$@"\n`, { mode: 0o700 })
  for (const name of ownPrograms) write(name, launcher.node, launcher.entry, name)
  const kubectl = platform.findProgram('kubectl')
  if (kubectl) write('kubectl', kubectl)
  return dir
}
