/**
 * Writes the executables that controller-runtime's envtest starts: Quorate's `kube-apiserver` and `etcd`, and this machine's `kubectl`.
 * They are scripts that contain the paths of Node.js and Quorate, so they are rewritten on each call.
 */
import { join } from 'node:path'
import { shellWord } from '../../base/shell-word.js'
import { QuorateError } from '../../base/errors.js'
import { writeFileAtomically } from '../../base/node/files.js'
import type { LocalContext } from '../context.js'
import { fingerprint } from '../../base/fingerprint.js'

/**
 * Returns the directory for KUBEBUILDER_ASSETS. `apiServerFlags` are added to envtest's flags. Throws QuorateError on Windows, where
 * envtest needs .exe files.
 */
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
    writeFileAtomically(join(dir, name), `#!/bin/sh\nexec ${command.map(shellWord).join(' ')} "$@"\n`, { mode: 0o700 })
  write('kube-apiserver', launcher.node, launcher.entry, 'kube-apiserver', ...apiServerFlags)
  write('etcd', launcher.node, launcher.entry, 'etcd')
  const kubectl = platform.findProgram('kubectl')
  if (kubectl) write('kubectl', kubectl)
  return dir
}
