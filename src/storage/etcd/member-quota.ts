/** Reads a member's storage quota from the metrics on its client port. The Status call omits the quota before etcd 3.6. */
import { request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import type { ChannelTls } from '../../base/node/grpc/channel.js'
import { checkServerName } from '../../base/node/server-identity.js'

const answerBytesMax = 4 * 2 ** 20

/** Returns undefined if the member does not respond or lacks the metric. */
export function memberQuota(url: string, { tls = {}, timeoutMs }: { tls?: ChannelTls; timeoutMs: number }): Promise<number | undefined> {
  return new Promise((resolve) => {
    const none = () => resolve(undefined)
    const options = { ...tls, checkServerIdentity: checkServerName, agent: false, signal: AbortSignal.timeout(timeoutMs) }
    const asked = (url.startsWith('https:') ? requestHttps : requestHttp)(new URL('/metrics', url), options, (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part
        if (text.length > answerBytesMax) asked.destroy()
      })
      response.once('end', () => {
        const [, value] = /^etcd_server_quota_backend_bytes (\S+)$/m.exec(text) ?? []
        resolve(value === undefined ? undefined : Number(value))
      })
      response.once('error', none)
    })
    asked.once('error', none)
    asked.end()
  })
}
