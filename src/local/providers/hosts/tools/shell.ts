/** The `k` shortcut, kubectl's completion and the commands of a host's components. Paths are relative to the host's root. */
import type { ImageFile } from '../../../images/tar.js'
import { scriptFile } from '../software/files.js'
import { borrowed } from '../software/programs.js'

/** bash-completion loads this file at the first Tab, so that a login does not have to run kubectl. */
const completion = `source <(kubectl completion bash)
complete -o default -F __start_kubectl k
`

export const shellFiles: readonly ImageFile[] = [
  { path: 'etc/profile.d/kubectl-alias.sh', content: 'alias k=kubectl\n' },
  // An alias works only in an interactive shell.
  scriptFile('usr/local/bin/k', 'exec kubectl "$@"'),
  ...['kubectl', 'k'].map((name) => ({ path: `usr/local/share/bash-completion/completions/${name}`, content: completion })),
]

/** Returns the command that runs one of Quorate's components under the name of its Kubernetes binary. */
export function componentCommand(name: string): ImageFile {
  return scriptFile(`usr/local/bin/${name}`, `exec ${borrowed.node} /usr/local/bin/quorate ${name} "$@"`)
}
