/** Adds the cluster of `quorate provider ssh` to a kubeconfig file, and removes it again. The file's other entries stay. */
import type { ClusterIdentity } from '../../adm/provider/ssh/identity.js'
import { distinctName, withoutCluster } from '../../adm/provider/ssh/kubeconfig-output.js'
import { realClock } from '../../base/real-clock.js'
import { type Config, kubeconfigData, mergeConfigs, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { changeKubeconfigFile } from '../../client/kubeconfig/edit-file.js'
import { loadKubeconfigs } from '../../client/kubeconfig/files.js'
import { mergedKubeconfig, renamed } from '../../local/api/kubeconfig-merge.js'
import type { Kubeconfig } from '../../pki/kubeconfig.js'

const adminSource = "the cluster's admin.conf"

/** Returns a kubeconfig without entries if the file does not exist. */
export function existingKubeconfig(path: string): Config {
  return loadKubeconfigs([path]) ?? mergeConfigs([])
}

/** Merges the text of admin.conf into the file, and makes its context the current one. */
export function addCluster(path: string, adminText: string): Promise<void> {
  const admin = kubeconfigData(adminText, adminSource) as unknown as Kubeconfig
  return changeKubeconfigFile(path, realClock(), (text) => {
    const name = distinctName(parseKubeconfig(text, path), parseKubeconfig(adminText, adminSource))
    return mergedKubeconfig(text, name === undefined ? admin : renamed(admin, name), path)
  })
}

export function dropCluster(path: string, cluster: ClusterIdentity): Promise<void> {
  return changeKubeconfigFile(path, realClock(), (text) => withoutCluster(text, path, cluster))
}
