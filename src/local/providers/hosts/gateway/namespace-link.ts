/** Runs the gateway's inner half in a network namespace of this machine. Outbound traffic other than image pulls uses slirp4netns. */
import { QuorateError } from '../../../../base/errors.js'
import type { Logger } from '../../../../base/logger.js'
import { type BoundChild, spawnBound } from '../../../../base/node/bound-child.js'
import { spawnSync } from '../../../../base/node/child-process.js'
import type { LossyWrite } from '../../../../base/node/log-writer.js'
import { recordVariable } from '../../../home/run-record.js'
import { type Relay, relay } from '../../../relay.js'
import { type NamespaceLink, sockets } from './config.js'

/** 10.0.2.3 is the DNS server of slirp4netns. */
const egressRules = (gatewayAddress: string): string => `table ip egress
delete table ip egress
table ip egress {
  chain prerouting {
    type nat hook prerouting priority -100;
    ip daddr ${gatewayAddress} meta l4proto { tcp, udp } th dport 53 dnat to 10.0.2.3
  }
  chain postrouting {
    type nat hook postrouting priority 100;
    oifname "tap0" masquerade
  }
}
`

export async function linkToNamespace(
  { apiPort, innerCommand, egress }: NamespaceLink,
  logger: Logger,
  write: LossyWrite,
  fail: (error: Error) => void,
): Promise<Relay> {
  const api = await relay({ host: '127.0.0.1', port: apiPort }, { path: sockets.api })
  const [program = '', ...args] = innerCommand
  const inner = spawnBound(program, args, { env: { ...process.env, [recordVariable]: undefined } })
  for (const stream of [inner.stdout, inner.stderr]) stream.setEncoding('utf8').on('data', write)
  const onExit = (): void => fail(new QuorateError('ProcessEnded', "the gateway's process in the cluster network exited"))
  inner.once('exit', onExit)
  const slirp = egress && startEgress(egress.fabricPid, egress.address, logger)
  logger.info('Forwarding a local port to the API', { address: `127.0.0.1:${apiPort}` })
  return {
    close() {
      inner.off('exit', onExit)
      for (const child of [inner, slirp]) child?.kill('SIGKILL')
      api.close()
    },
  }
}

function startEgress(fabricPid: number, address: string, logger: Logger): BoundChild | undefined {
  const report = (reason: string): void => logger.error('The hosts can pull images, but have no other outbound network access', { reason })
  const rules = spawnSync('nsenter', ['--target', String(fabricPid), '--net', 'nft', '--file', '-'], {
    input: egressRules(address),
    encoding: 'utf8',
  })
  if (rules.status !== 0) {
    report(rules.error?.message ?? rules.stderr.trim())
    return undefined
  }
  const child = spawnBound('slirp4netns', ['--configure', '--disable-host-loopback', String(fabricPid), 'tap0'])
  let stderr = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-1_000)
  })
  child.stdout.resume()
  child.once('exit', (code) => {
    if (code) report(stderr.trim())
  })
  return child
}
