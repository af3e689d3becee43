/** Reads the encryption configuration of an API server. The keys arrive as placeholders, which are enough to validate and compare them. */
import { coversResource, type EncryptionConfiguration, readEncryptionConfiguration } from '../../../apiserver/encryption/configuration.js'
import { messageOf } from '../../../base/errors.js'
import { unreadable } from '../view.js'
import { fileOf, type HostPki } from './inventory.js'

export const encryptionFlag = 'encryption-provider-config'

export interface EncryptionFile {
  readonly node: HostPki
  /** Absent if the API server does not have the flag. */
  readonly path?: string
  /** The reason why the API server rejects the file. */
  readonly error?: string
  readonly rules: EncryptionConfiguration['resources']
}

/** One way to store a value. */
export interface StorageKey {
  /** A label such as "aescbc key key1", or "identity". */
  readonly label: string
  /** Equal for two keys only if one can decrypt the values of the other. */
  readonly id: string
}

export const plainText: StorageKey = { label: 'identity', id: 'identity' }

/** Returns nothing for a host without an API server, and for a flag that names no file, which is a fault of the manifest. */
export async function readEncryptionFile(node: HostPki): Promise<EncryptionFile[]> {
  const apiServer = node.components['kube-apiserver']
  if (!apiServer) return []
  if (!apiServer.flags.get(encryptionFlag)) return [{ node, rules: [] }]
  const path = fileOf(apiServer, encryptionFlag)
  const text = path && (await node.host.view.file(path))
  if (path === undefined || text === undefined) return []
  if (/redacted-[12]-/.test(text)) throw unreadable(`cannot validate the keys in ${path}, which are YAML block scalars`)
  try {
    return [{ node, path, rules: readEncryptionConfiguration(withStandInKeys(text), path).resources }]
  } catch (error) {
    // Kubernetes still accepts KMS v1 behind a feature gate.
    if (node.tool === 'kubeadm' && messageOf(error).includes('KMS v1')) throw unreadable(`cannot validate the KMS v1 provider in ${path}`)
    return [{ node, path, error: messageOf(error).replace(`${path}: `, ''), rules: [] }]
  }
}

/** Replaces each placeholder of a base64 secret with a key of the same length that is derived from its fingerprint. */
function withStandInKeys(text: string): string {
  return text.replace(/redacted-\d+-([\da-f]+)-(\d+)bytes/g, (_, fingerprint: string, bytes: string) =>
    Buffer.alloc(Number(bytes), fingerprint).toString('base64'),
  )
}

/** Returns the keys with which an API server reads a resource. It writes with the first. */
export function keysFor({ rules }: EncryptionFile, resource: string): readonly StorageKey[] {
  const pattern = rules.flatMap(({ resources }) => resources).find((each) => coversResource(each, resource))
  const providers = rules.flatMap((rule) => (pattern && rule.resources.includes(pattern) ? rule.providers : []))
  if (providers.length === 0) return [plainText]
  return providers.flatMap(({ identity, kms, ...ciphers }) => {
    if (identity) return [plainText]
    if (kms) return [{ label: `kms provider ${kms.name}`, id: `kms ${kms.name}` }]
    return Object.entries(ciphers).flatMap(([cipher, provider]) =>
      (provider?.keys ?? []).map(({ name, secret }) => ({ label: `${cipher} key ${name}`, id: `${cipher} ${name} ${secret}` })),
    )
  })
}

/** Returns the labels of those keys, such as "aescbc key key1, identity". */
export function keysText(file: EncryptionFile, resource: string): string {
  const labels = keysFor(file, resource).map(({ label }) => label)
  return labels.join(', ')
}
