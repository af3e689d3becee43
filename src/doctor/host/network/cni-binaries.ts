/** Checks that the runtime can run every plugin that the CNI configuration names. */
import { cniPlugins, installHint, osReleasePath, systemFamily } from '../../../base/node/install-advice.js'
import { sh } from '../../../base/shell-word.js'
import { containerd } from '../../../kubelet/runtimes/cri/known-runtimes.js'
import { isMisspelled } from '../../checks/network/nearest-workload.js'
import { replaceMatch, replaceText, sedLiteral } from '../../checks/scripts.js'
import type { HostProblem } from '../service-problem.js'
import { containerdConfig } from '../worker/containerd.js'
import { binariesOf, type CniFile, type CniSetup } from './cni-setup.js'
import type { NodeContext } from './node-context.js'

/** The places where the upstream archive, Debian and Fedora put the plugins. */
const usualBinDirs = ['/opt/cni/bin', '/usr/lib/cni', '/usr/libexec/cni']

export async function binaryProblem(context: NodeContext, setup: CniSetup, file: CniFile): Promise<HostProblem | undefined> {
  const { name, view } = context
  const { binDirs, runtime } = setup
  const filesIn = async (directory: string) =>
    (await view.list(directory)).map((entry) => ({ ...entry, path: `${directory}/${entry.name}` }))
  const installed = (await Promise.all(binDirs.map(filesIn))).flat()
  const needed = binariesOf(setup)
  const missing = needed.filter((binary) => !installed.some((each) => each.name === binary))
  const [binDir, [first]] = [binDirs[0], missing]
  if (!binDir) return undefined
  if (!first) {
    const paths = installed.filter((each) => needed.includes(each.name) && (each.mode & 0o111) === 0).map(({ path }) => path)
    if (paths.length === 0) return undefined
    return {
      cause: `the CNI plugin ${paths.join(', ')} on ${name} is not executable`,
      evidence: [`${runtime.service} runs it for each pod, as ${file.path} specifies`],
      remedy: 'Make it executable.',
      commands: [view.command(sh`chmod 755 ${paths}`)],
    }
  }
  const evidence = [`${file.path} needs the plugins ${needed.join(', ')}`]
  const others = await Promise.all(usualBinDirs.map(async (directory) => ({ directory, files: await filesIn(directory) })))
  const holding = (binaries: readonly string[]) =>
    others.find(({ files }) => binaries.every((binary) => files.some((each) => each.name === binary)))?.directory
  // A directory that has some of the plugins is the right one, even if another directory has copies of all of them.
  const complete = missing.length === needed.length ? holding(needed) : undefined
  if (complete)
    return {
      cause: `${runtime.binKey} of ${runtime.service} on ${name} is ${binDir}, but the CNI plugins are in ${complete}`,
      evidence,
      remedy: `Set ${runtime.binKey} to ${complete}, and restart ${runtime.service}.`,
      commands: await setDirectoryCommands(context, setup, binDir, complete),
    }
  const meant = installed.find((each) => isMisspelled(each.name, first) && !each.name.startsWith(`${first}.`))?.name
  if (meant && file.text.includes(`"${first}"`))
    return {
      cause: `${file.path} on ${name} names the unknown CNI plugin type "${first}"`,
      evidence: [`${binDir} has no ${first}, but it has ${meant}`],
      remedy: `Change the type to "${meant}".`,
      commands: [view.command(replaceText(file.path, `"${first}"`, `"${meant}"`))],
    }
  const source = holding(missing)
  const copies = missing.map((binary) =>
    source ? `${source}/${binary}` : installed.find((each) => each.name.startsWith(`${binary}.`))?.path,
  )
  const canCopy = copies.every(Boolean)
  // The finding does not depend on this file, which a support bundle may lack.
  const osRelease = canCopy ? undefined : await view.file(osReleasePath).catch(() => undefined)
  const family = systemFamily('linux', () => osRelease)
  return {
    cause: `the CNI plugin ${missing.join(', ')} is missing from ${binDir} on ${name}`,
    evidence,
    remedy: canCopy
      ? `Copy it from ${copies.join(', ')}.`
      : `Install it in ${binDir}. If it is a standard plugin, install the CNI plugins on ${name}${installHint(family, cniPlugins)}. An add-on installs its own when its pod starts.`,
    commands: canCopy ? missing.map((binary, at) => view.command(sh`install -D ${copies[at]} ${`${binDir}/${binary}`}`)) : [],
  }
}

/** Returns the commands that change a directory in containerd's configuration, or none if the file does not set it. */
export async function setDirectoryCommands(
  { view }: NodeContext,
  { runtime }: CniSetup,
  from: string,
  to: string,
): Promise<readonly string[]> {
  if (runtime.service !== containerd.service) return []
  const pattern = `(_dirs? *= *\\[? *["'])${sedLiteral(from)}`
  if (!new RegExp(pattern).test((await view.file(containerdConfig)) ?? '')) return []
  return [replaceMatch(containerdConfig, pattern, to), 'systemctl restart containerd'].map(view.command)
}
