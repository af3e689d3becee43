/** Sets the conntrack sysctls. */
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { runProgram } from '../base/node/run-program.js'
import { messageOf, QuorateError } from '../base/errors.js'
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
/** The timeouts, in seconds, that kube-proxy sets unless its configuration has others. */
const defaultTimeouts: Readonly<Record<string, number>> = {
  nf_conntrack_tcp_timeout_established: 86_400,
  nf_conntrack_tcp_timeout_close_wait: 3_600,
}
/** Bounds the table's memory on a host with many CPUs. */
const scaledEntriesMax = 2 ** 20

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

/** Throws if it cannot set a value that the user chose. Tests pass `root` to replace /proc/sys/net/netfilter. */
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
      if (name !== 'nf_conntrack_max' && value !== defaultTimeouts[name])
        throw new QuorateError('BadConfig', `cannot set net.netfilter.${name} to ${value}: ${messageOf(error)}`, {
          remedy: "Set that value on the host, or remove it from the conntrack section of kube-proxy's configuration.",
          cause: error,
        })
      // A node in a container cannot set the host's table size, and a rootless one cannot set the timeouts either.
      logger.warn(warning("Keeping the host's value of a kernel parameter", { sameAs: 'kind' }), { name, value, error: messageOf(error) })
    }
  }
}

/** Returns the conntrack table size, which scales with the CPU count between two limits. */
export function conntrackMax({ maxPerCore, min, cores }: { maxPerCore: number; min: number; cores: number }): number {
  if (maxPerCore === 0) return 0
  const scaled = maxPerCore * cores
  return scaled > scaledEntriesMax ? scaledEntriesMax : Math.max(scaled, min)
}
