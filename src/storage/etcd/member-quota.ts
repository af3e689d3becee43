/** Reads a member's storage quota from the metrics on its client port. The Status call omits the quota before etcd 3.6. */
import { memberPage, type PageOptions } from './member-page.js'

/** Returns undefined if the member does not respond or lacks the metric. */
export async function memberQuota(url: string, options: PageOptions): Promise<number | undefined> {
  const [, value] = /^etcd_server_quota_backend_bytes (\S+)$/m.exec(await memberPage(url, '/metrics', options)) ?? []
  return value === undefined ? undefined : Number(value)
}
