/** Prepares the kernel for kube-proxy, and removes kube-proxy's tables from it. */
import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import type { IpFamily } from '../api/ip.js'
import { messageOf, QuorateError } from '../base/errors.js'
import { disableLoopbackRouting, enableLoopbackRouting } from './loopback-routing.js'
import { localhostRange } from './node-view.js'
import { dialectOf, tableName } from './nftables/base.js'
import { runProgram } from './program.js'
import { conntrackMax, loadConntrack, setConntrack } from './sysctls.js'
import type { HostedDeps } from '../client/hosted.js'
import type { KubeProxyConfig } from './config.js'

const run = runProgram()

export function addressFamilies(): IpFamily[] {
  return existsSync('/proc/net/if_inet6') ? ['IPv4', 'IPv6'] : ['IPv4']
}

/** Checks that nftables works and sets the sysctls. Both need root. */
export async function prepareKernel({ conntrack, rules }: KubeProxyConfig, { logger }: HostedDeps): Promise<void> {
  await run('nft', ['list', 'tables']).catch((error: unknown) => {
    throw new QuorateError('NftablesUnusable', `cannot use nftables: ${messageOf(error)}`, {
      remedy: 'Install nftables (nft 1.0.1 or later), and run kube-proxy as root.',
      cause: error,
    })
  })
  await loadConntrack(logger)
  await setConntrack({ ...conntrack, max: conntrackMax({ ...conntrack, cores: availableParallelism() }) }, logger)
  await (localhostRange(rules) ? enableLoopbackRouting(run) : disableLoopbackRouting(run))
}

export async function removeTables({ logger }: HostedDeps): Promise<void> {
  await disableLoopbackRouting(run)
  for (const family of addressFamilies()) {
    const { ip } = dialectOf(family)
    // Add the table first, because deleting a missing table is an error.
    await run('nft', ['-f', '-'], [`add table ${ip} ${tableName}\ndelete table ${ip} ${tableName}\n`])
    logger.info('Deleted the nftables table', { family })
  }
}
