/** Reads a page that an etcd member serves over HTTP on its client port. */
import { request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import type { ChannelTls } from '../../base/node/grpc/channel.js'
import { checkServerName } from '../../base/node/server-identity.js'

export interface PageOptions {
  readonly tls?: ChannelTls | undefined
  readonly timeoutMs: number
}

const answerBytesMax = 4 * 2 ** 20

/** Returns an empty string if the member does not respond. */
export function memberPage(url: string, path: string, { tls = {}, timeoutMs }: PageOptions): Promise<string> {
  return new Promise((resolve) => {
    const none = () => resolve('')
    const options = { ...tls, checkServerIdentity: checkServerName, agent: false, signal: AbortSignal.timeout(timeoutMs) }
    const asked = (url.startsWith('https:') ? requestHttps : requestHttp)(new URL(path, url), options, (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part
        if (text.length > answerBytesMax) asked.destroy()
      })
      response.once('end', () => resolve(text))
      response.once('error', none)
    })
    asked.once('error', none)
    asked.end()
  })
}
