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
