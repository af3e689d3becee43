/**
 * Gives an operator an environment in which the usual ways to find a cluster all lead to the test cluster. It is no sandbox: a program
 * that has the absolute path of another kubeconfig can still read it.
 */
import { copyFileSync, existsSync, readdirSync, statSync, symlinkSync, unlinkSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join, parse, resolve } from 'node:path'
import { QuorateError } from '../base/errors.js'
import { rmSync } from '../base/node/busy-files.js'
import { spawnSync } from '../base/node/child-process.js'
import { makeDirectory } from '../base/node/files.js'

/** The variables of a pod, and those with which client-go, fabric8, Quarkus, Helm, Ansible and Terraform override a kubeconfig. */
const clusterVariable =
  /^(KUBERNETES_(MASTER$|SERVICE_(HOST|PORT)|PORT|AUTH_|CERTS_|KUBECONFIG)|QUARKUS_KUBERNETES_CLIENT_|HELM_KUBE|K8S_AUTH_|KUBE_(CONFIG|CTX|HOST$|TOKEN$))/i

export function kubeconfigIn(home: string): string {
  return join(home, '.kube', 'config')
}

/** Links all entries of the user's home but `.kube` into a new home, so that the operator finds its tools, settings and caches. */
export function linkHome(home: string, userHome: string): void {
  makeDirectory(join(home, '.kube'))
  for (const name of existsSync(userHome) ? readdirSync(userHome) : []) {
    if (name.toLowerCase() === '.kube') continue
    const [source, link] = [join(userHome, name), join(home, name)]
    if (process.platform === 'win32') linkOnWindows(source, link)
    else symlinkSync(source, link)
  }
}

/** Only an administrator can create symbolic links there. */
function linkOnWindows(source: string, link: string): void {
  try {
    if (statSync(source).isDirectory()) symlinkSync(source, link, 'junction')
    else copyFileSync(source, link)
  } catch {
    // Windows locks some entries of a profile, such as its registry, against the operator too.
  }
}

/** The links go first, so that the safety of the user's files does not depend on how a recursive removal treats them. */
export function removeHome(home: string): void {
  if (!existsSync(home)) return
  for (const entry of readdirSync(home, { withFileTypes: true })) if (entry.isSymbolicLink()) unlinkSync(join(home, entry.name))
  rmSync(home, { recursive: true, force: true })
}

export function operatorEnvironment(home: string, inherited: NodeJS.ProcessEnv, os: NodeJS.Platform): NodeJS.ProcessEnv {
  const kept = Object.fromEntries(Object.entries(inherited).filter(([name]) => !clusterVariable.test(name)))
  const drive = parse(home).root.slice(0, -1)
  const windowsHome = os === 'win32' ? { USERPROFILE: home, HOMEDRIVE: drive, HOMEPATH: home.slice(drive.length) } : {}
  return { ...kept, ...windowsHome, HOME: home, KUBECONFIG: kubeconfigIn(home) }
}

/** Returns the user's GOPATH and GOCACHE. If they do not exist yet, `go run` would otherwise fill them again in each new home. */
export function goDirectories(): NodeJS.ProcessEnv {
  const env = { ...process.env, GOTOOLCHAIN: 'local' }
  const { status, stdout } = spawnSync('go', ['env', '-json', 'GOPATH', 'GOCACHE'], { env, encoding: 'utf8' })
  return status === 0 ? (JSON.parse(stdout) as NodeJS.ProcessEnv) : {}
}

/** Throws QuorateError if an argument is one of the user's own kubeconfigs, as in `--kubeconfig ~/.kube/config`. */
export function checkArguments(command: readonly string[]): void {
  const listed = process.env.KUBECONFIG?.split(delimiter).filter(Boolean) ?? []
  const own = [kubeconfigIn(homedir()), ...listed].map((file) => resolve(file))
  const word = command.find((each) => own.includes(resolve(each.slice(each.indexOf('=') + 1))))
  if (word !== undefined)
    throw new QuorateError('BadUsage', `the operator's argument ${word} would connect it to your own cluster`, {
      remedy: 'Replace the path with {kubeconfig}.',
    })
}
