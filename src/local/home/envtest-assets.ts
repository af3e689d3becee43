/**
 * The programs that controller-runtime's envtest starts, as this package has them: `kube-apiserver` and `etcd`, and the machine's own
 * `kubectl`. Scripts, so that they hold as long as Node and this package stay where they are; they are written anew each time.
 */
import { join } from 'node:path'
import { shellWord } from '../../base/shell-word.js'
import { QuorateError } from '../../base/errors.js'
import { writeFileWhole } from '../../base/node/files.js'
import type { LocalContext } from '../context.js'
import { fingerprint } from '../../base/fingerprint.js'

/** Returns the directory, for KUBEBUILDER_ASSETS. `apiServerFlags` are added to those of envtest. Throws QuorateError on Windows, where envtest wants programs of the system's own kind. */
export function writeEnvtestAssets({ home, platform, launcher }: LocalContext, apiServerFlags: readonly string[]): string {
  if (platform.os === 'win32')
    throw new QuorateError(
      'NotOnWindows',
      'envtest is not supported on Windows: it needs kube-apiserver.exe and etcd.exe, but Quorate provides shell scripts',
      {
        remedy: 'Run the tests in WSL, or create a cluster with `quorate up` and set UseExistingCluster in envtest.',
      },
    )
  // Suites with different flags can run at the same time.
  const dir = join(home, apiServerFlags.length === 0 ? 'envtest' : `envtest-${fingerprint(apiServerFlags.join(' ')).slice(0, 8)}`)
  const write = (name: string, ...command: readonly string[]) =>
    writeFileWhole(join(dir, name), `#!/bin/sh\nexec ${command.map(shellWord).join(' ')} "$@"\n`, { mode: 0o700 })
  write('kube-apiserver', launcher.node, launcher.entry, 'kube-apiserver', ...apiServerFlags)
  write('etcd', launcher.node, launcher.entry, 'etcd')
  const kubectl = platform.findProgram('kubectl')
  if (kubectl) write('kubectl', kubectl)
  return dir
}
