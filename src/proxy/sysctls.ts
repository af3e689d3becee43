/** Sets the conntrack sysctls. A failure, for example in a namespace or with a read-only /proc, is only logged. */
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { runProgram } from '../base/node/run-program.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import { warning } from '../base/warning.js'

export interface ConntrackSettings {
  /** In every field, 0 leaves the kernel's setting unchanged. */
  readonly max: number
  readonly tcpEstablishedMs: number
  readonly tcpCloseWaitMs: number
  readonly tcpBeLiberal: boolean
  readonly udpMs: number
  readonly udpStreamMs: number
}

const directory = '/proc/sys/net/netfilter'

/** After a boot, the sysctls do not exist until the first rule that tracks connections loads this module. */
export async function loadConntrack(logger: Logger): Promise<void> {
  if (existsSync(`${directory}/nf_conntrack_count`)) return
  await runProgram('modprobe', ['nf_conntrack']).catch((error: unknown) =>
    logger.warn(
      warning('Failed to load a kernel module', { changesNoResult: 'the first rule that tracks connections also loads the module' }),
      { module: 'nf_conntrack', error: messageOf(error) },
    ),
  )
}

/** Tests pass `root` to replace /proc/sys/net/netfilter. */
export async function setConntrack(settings: ConntrackSettings, logger: Logger, root = directory): Promise<void> {
  const seconds = (ms: number) => Math.floor(ms / 1000)
  const wanted: readonly (readonly [name: string, value: number])[] = [
    ['nf_conntrack_max', settings.max],
    ['nf_conntrack_tcp_timeout_established', seconds(settings.tcpEstablishedMs)],
    ['nf_conntrack_tcp_timeout_close_wait', seconds(settings.tcpCloseWaitMs)],
    ['nf_conntrack_tcp_be_liberal', settings.tcpBeLiberal ? 1 : 0],
    ['nf_conntrack_udp_timeout', seconds(settings.udpMs)],
    ['nf_conntrack_udp_timeout_stream', seconds(settings.udpStreamMs)],
  ]
  for (const [name, value] of wanted) {
    if (value === 0) continue
    const file = `${root}/${name}`
    try {
      const current = (await readFile(file, 'utf8')).trim()
      // A larger table is the administrator's choice, and a smaller one could drop connections.
      if (name === 'nf_conntrack_max' && Number(current) > value) continue
      if (current !== String(value)) await writeFile(file, String(value))
    } catch (error) {
      logger.error('Failed to set a kernel parameter', { name, value, error: messageOf(error) })
    }
  }
}

/** Returns the conntrack table size, which scales with the CPU count and has a minimum. */
export function conntrackMax({ maxPerCore, min, cores }: { maxPerCore: number; min: number; cores: number }): number {
  return maxPerCore === 0 ? 0 : Math.max(maxPerCore * cores, min)
}
