import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { pemCertificates } from '../../base/pem.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import { retried, warning } from '../../base/warning.js'

/** The authentication settings that extension API servers read from the ConfigMap kube-system/extension-apiserver-authentication. */
export interface AuthenticationInfo {
  /** PEM of --client-ca-file. */
  readonly clientCa?: string
  readonly requestHeader?: {
    readonly clientCa: string
    readonly allowedNames: readonly string[]
    readonly usernameHeaders: readonly string[]
    readonly uidHeaders: readonly string[]
    readonly groupHeaders: readonly string[]
    readonly extraHeaderPrefixes: readonly string[]
  }
}

const namespace = 'kube-system'
const name = 'extension-apiserver-authentication'
const retryMs = 5_000

/** Creates or updates the ConfigMap. It keeps the CAs of other API servers, which differ during a CA rotation. */
export async function publishAuthenticationInfo(access: ServerAccess, info: AuthenticationInfo): Promise<void> {
  if (!info.clientCa && !info.requestHeader) return
  const client = access.client.resource<ConfigMap>(resources.configMaps)
  for (let tries = 0; tries < 5; tries++) {
    try {
      const existing = await ignoreNotFound(client.get(namespace, name))
      const data = dataOf(info, existing?.data)
      if (!existing) await client.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data })
      else if (Object.entries(data).some(([key, value]) => existing.data?.[key] !== value))
        await client.update({ ...existing, data: { ...existing.data, ...data } })
      return
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists') && !hasReason(error, 'Conflict')) throw error
    }
  }
}

/** Publishes changed CAs, and retries until it succeeds or the signal aborts. It never rejects. */
export async function republishAuthenticationInfo(
  access: ServerAccess,
  info: AuthenticationInfo,
  { clock, logger }: Pick<ComponentDeps, 'clock' | 'logger'>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      return await publishAuthenticationInfo(access, info)
    } catch (error) {
      logger.warn(warning(`Failed to publish the client CAs in the ConfigMap ${namespace}/${name}`, retried), { error: messageOf(error) })
    }
    await clock.sleep(retryMs, signal).catch(() => undefined)
  }
}

function dataOf(
  { clientCa, requestHeader }: AuthenticationInfo,
  old: Readonly<Record<string, string>> | undefined,
): Record<string, string> {
  const data: Record<string, string> = {}
  if (clientCa) data['client-ca-file'] = joinPem(old?.['client-ca-file'], clientCa)
  if (requestHeader) {
    data['requestheader-client-ca-file'] = joinPem(old?.['requestheader-client-ca-file'], requestHeader.clientCa)
    data['requestheader-allowed-names'] = JSON.stringify(requestHeader.allowedNames)
    data['requestheader-username-headers'] = JSON.stringify(requestHeader.usernameHeaders)
    data['requestheader-uid-headers'] = JSON.stringify(requestHeader.uidHeaders)
    data['requestheader-group-headers'] = JSON.stringify(requestHeader.groupHeaders)
    data['requestheader-extra-headers-prefix'] = JSON.stringify(requestHeader.extraHeaderPrefixes)
  }
  return data
}

/** Merges two PEM bundles without duplicates. */
function joinPem(old: string | undefined, added: string): string {
  const all = new Set([...pemCertificates(old ?? ''), ...pemCertificates(added)])
  return all.size === 0 ? added : `${[...all].join('\n')}\n`
}
