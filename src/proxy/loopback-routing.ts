/**
 * Switches net.ipv4.conf.all.route_localnet, without which a connection to a NodePort on 127.0.0.1 cannot leave the node. The parameter
 * also lets other hosts reach the node's loopback addresses (CVE-2020-8558), so it is on only while the guard chain exists.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { messageOf, QuorateError } from '../base/errors.js'
import { loopbackGuard, loopbackGuardName, loopbackServicesSet, tableName } from './nftables/base.js'
import type { RunProgram } from './program.js'

const routeLocalnet = '/proc/sys/net/ipv4/conf/all/route_localnet'
const guard = ['ip', tableName, loopbackGuardName]

/** Adds the guard to the table, whose other rules stay, and then sets the parameter. Tests pass `file`. */
export async function enableLoopbackRouting(run: RunProgram, file = routeLocalnet): Promise<void> {
  const table = `table ip ${tableName} {\n${loopbackServicesSet}\n${loopbackGuard}\n}\n`
  // The first copy lets the flush succeed on a new node, and the flush keeps a restart from repeating the rules.
  await run('nft', ['-f', '-'], [table, `flush chain ${guard.join(' ')}\n`, table])
  await setParameter(
    file,
    '1',
    'Run kube-proxy with a writable /proc/sys, or set iptables.localhostNodePorts to false in its configuration.',
  )
}

/** Call it before the guard is removed. Without a guard, kube-proxy has not set the parameter, and leaves it alone. */
export async function disableLoopbackRouting(run: RunProgram, file = routeLocalnet): Promise<void> {
  try {
    await run('nft', ['list', 'chain', ...guard])
  } catch {
    return
  }
  await setParameter(file, '0', 'Run `sysctl -w net.ipv4.conf.all.route_localnet=0` on the node.')
}

async function setParameter(file: string, value: string, remedy: string): Promise<void> {
  try {
    // After `kube-proxy --init-only`, the file may be read-only.
    if ((await readFile(file, 'utf8')).trim() !== value) await writeFile(file, value)
  } catch (error) {
    const message = `cannot set net.ipv4.conf.all.route_localnet to ${value}: ${messageOf(error)}`
    throw new QuorateError('BadConfig', message, { remedy, cause: error })
  }
}
