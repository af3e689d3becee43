import { cniConfDirectory } from '../../manifests/host-paths.js'

interface ContainerdConfig {
  readonly cni?: { readonly binDir?: string; readonly binDirs?: readonly string[] | null }
}

/**
 * Returns the directories that a runtime searches for CNI plugins, from the configuration in its verbose CRI status. Only containerd
 * reports them, and version 2.1 replaced binDir with binDirs.
 */
export function pluginDirectoriesOf(config: unknown): readonly string[] | undefined {
  const { cni } = (config ?? {}) as ContainerdConfig
  const directories = cni?.binDir ? [cni.binDir] : (cni?.binDirs ?? [])
  return directories.length > 0 ? directories : undefined
}

/** Returns the CNI directories of cri-dockerd, which only its command line shows. */
export function criDockerdDirectories(commandLine: readonly string[]): { confDir: string; binDirs: readonly string[] } {
  const flag = (name: string): string | undefined => {
    const at = commandLine.findLastIndex((word) => word === name || word.startsWith(`${name}=`))
    return commandLine[at] === name ? commandLine[at + 1] : commandLine[at]?.slice(name.length + 1)
  }
  return { confDir: flag('--cni-conf-dir') ?? cniConfDirectory, binDirs: (flag('--cni-bin-dir') ?? '/opt/cni/bin').split(',') }
}
