/** Follows the client CAs that API servers publish in the ConfigMap kube-system/extension-apiserver-authentication. */
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { RequestHeaderOptions } from '../authn/request-header.js'
import { retried, warning } from '../../base/warning.js'

export interface AuthenticationInfo {
  readonly clientCa?: string
  readonly frontProxyCa?: string
  readonly requestHeader?: RequestHeaderOptions
}

const retryMs = 5_000
/** CAs rarely rotate, so polling is cheaper than a watch for each component. */
const refreshMs = 60_000

/** Reports the published CAs initially and after each change, until the signal aborts. It never rejects. */
export async function followAuthenticationInfo(
  client: Client,
  { clock, logger }: ComponentDeps,
  signal: AbortSignal,
  onChange: (info: AuthenticationInfo) => void,
): Promise<void> {
  let reported = ''
  while (!signal.aborted) {
    let waitMs = refreshMs
    try {
      const config = await client
        .resource<ConfigMap>(resources.configMaps)
        .get('kube-system', 'extension-apiserver-authentication', { signal })
      const text = JSON.stringify(config.data ?? {})
      if (text !== reported) onChange(infoOf(config.data ?? {}))
      reported = text
    } catch (error) {
      if (signal.aborted) return
      logger.warn(warning('Failed to read the client CAs from the ConfigMap kube-system/extension-apiserver-authentication', retried), {
        error: messageOf(error),
      })
      waitMs = retryMs
    }
    await clock.sleep(waitMs, signal).catch(() => undefined)
  }
}

function infoOf(data: Readonly<Record<string, string>>): AuthenticationInfo {
  const list = (name: string) => (JSON.parse(data[name] ?? '[]') as string[]).map((item) => item.toLowerCase())
  const frontProxyCa = data['requestheader-client-ca-file']
  return {
    ...(data['client-ca-file'] ? { clientCa: data['client-ca-file'] } : {}),
    ...(frontProxyCa
      ? {
          frontProxyCa,
          requestHeader: {
            usernameHeaders: list('requestheader-username-headers'),
            uidHeaders: list('requestheader-uid-headers'),
            groupHeaders: list('requestheader-group-headers'),
            extraHeaderPrefixes: list('requestheader-extra-headers-prefix'),
            allowedNames: JSON.parse(data['requestheader-allowed-names'] ?? '[]') as string[],
          },
        }
      : {}),
  }
}
