/** Inspects the values in a lab's etcd, and turns encryption at rest on and off. */
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import { QuorateError } from '../../../base/errors.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Bench } from '../../drill.js'
import { restoreFiles, saveFile, writeFile } from '../host-files.js'
import { firstControlPlane, pki, readFile } from './credentials.js'
import { restartPods, restorePods, untilReady } from './restarts.js'

export const apiServerManifest = '/etc/kubernetes/manifests/kube-apiserver.yaml'
/** The API server's container already mounts this directory. */
export const encryptionFile = `${pki}/encryption.yaml`
const flag = '--encryption-provider-config'

export type Rule = { readonly resources: readonly string[]; readonly providers: readonly unknown[] }

/** Returns whether each key under a prefix has an encrypted value. */
export async function storedValues(
  bench: Bench,
  prefix: string,
): Promise<readonly { readonly key: string; readonly isEncrypted: boolean }[]> {
  const tls = sh`--cacert ${pki}/etcd/ca.crt --cert ${pki}/apiserver-etcd-client.crt --key ${pki}/apiserver-etcd-client.key`
  const output = await bench.cluster
    .node(firstControlPlane(bench))
    .shell(`ETCDCTL_API=3 etcdctl ${tls} ${sh`get --prefix ${prefix} -w json`}`)
  const { kvs = [] } = JSON.parse(output) as { kvs?: readonly { key: string; value: string }[] }
  return kvs.map(({ key, value }) => ({ key: atob(key), isEncrypted: atob(value).startsWith('k8s:enc:') }))
}

/** Writes the configuration and adds the flag. The caller restarts the API server. */
export async function configureEncryption(bench: Bench, node: string, rules: readonly Rule[]): Promise<void> {
  const configuration = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources: rules }
  await writeFile(bench, node, encryptionFile, writeYaml(configuration))
  const manifest = await readFile(bench, node, apiServerManifest)
  if (!manifest.includes(flag))
    await writeFile(bench, node, apiServerManifest, manifest.replace(/^( *- )--etcd-servers=/m, `$1${flag}=${encryptionFile}\n$&`))
}

/** Saves the files that enabling encryption changes. Throws if it is enabled already. */
export async function saveUnencrypted(bench: Bench): Promise<void> {
  for (const node of bench.cluster.controlPlanes) {
    if ((await readFile(bench, node, apiServerManifest)).includes(flag))
      throw new QuorateError('DrillUnfit', `the API server on ${node} already encrypts data at rest`, {
        remedy: 'Use a new lab, or choose another drill.',
      })
  }
  for (const node of bench.cluster.controlPlanes) await saveFile(bench, node, apiServerManifest)
  bench.notes.set('unencrypted', 'true')
}

/**
 * Decrypts the stored data with the keys that the hosts have now, and then restores the manifests. Throws, and keeps the keys, if some
 * data stays encrypted.
 */
export async function removeEncryption(bench: Bench): Promise<void> {
  if (bench.notes.get('unencrypted') === undefined) return
  const { controlPlanes } = bench.cluster
  const encryptedKeys = async () => (await storedValues(bench, '/registry/')).filter(({ isEncrypted }) => isEncrypted)
  if ((await encryptedKeys()).length > 0) {
    const providers = [{ identity: {} }, ...(await knownProviders(bench))]
    await restoreFiles(bench)
    for (const node of controlPlanes) await configureEncryption(bench, node, [{ resources: ['*.*'], providers }])
    await restartPods(bench, controlPlanes, 'kube-apiserver')
    await untilReady(bench, 'kube-apiserver')
    await rewrite(bench, 'secrets')
    await rewrite(bench, 'configMaps')
    const [left] = await encryptedKeys()
    if (left)
      throw new QuorateError('DrillUnfit', `cannot turn encryption off, because ${left.key} is still encrypted`, {
        remedy: 'Rewrite the objects of that kind with `kubectl replace`, and run `quorate drill end` again.',
      })
  }
  await restorePods(bench, controlPlanes, 'kube-apiserver')
}

/** Returns the providers with keys in the files that the manifests name. */
async function knownProviders(bench: Bench): Promise<unknown[]> {
  const providers = await Promise.all(
    bench.cluster.controlPlanes.map(async (node) => {
      const [, path] = new RegExp(`${flag}=([^\\s"']+)`).exec(await readFile(bench, node, apiServerManifest)) ?? []
      const file = path && (parseYamlFile(await readFile(bench, node, path), path) as { resources?: readonly Rule[] } | null)
      return file ? (file.resources ?? []).flatMap((rule) => rule.providers) : []
    }),
  )
  const distinct = new Set(providers.flat().map((provider) => JSON.stringify(provider)))
  return [...distinct].filter((text) => !text.startsWith('{"identity"')).map((text) => JSON.parse(text))
}

/** An update stores an object with the current provider, even if nothing has changed. */
export async function rewrite({ client }: Bench, kind: 'secrets' | 'configMaps'): Promise<void> {
  const objects = client.resource(resources[kind])
  for (const { metadata } of (await objects.list()).items)
    await objects.patch(metadata.namespace ?? '', metadata.name ?? '', { type: 'merge', body: {} })
}
