/** Tells Quorate's own --max-request-bytes from a user's. No etcd call reports the limit, but /debug/vars has the member's arguments. */
import { flagsIn } from '../../base/flags-in.js'
import { jsonRequestBytes } from '../../manifests/etcd.js'
import { memberPage, type PageOptions } from './member-page.js'

/** Returns whether the first member that reports its arguments has the limit that only makes room for JSON. */
export async function isRaisedForJson(urls: readonly string[], options: PageOptions): Promise<boolean> {
  for (const url of urls) {
    const args = argumentsIn(await memberPage(url, '/debug/vars', options))
    if (args) return flagsIn(args).get('max-request-bytes') === String(jsonRequestBytes)
  }
  return false
}

function argumentsIn(page: string): string[] | undefined {
  try {
    return (JSON.parse(page) as { cmdline?: string[] }).cmdline
  } catch {
    return undefined
  }
}
