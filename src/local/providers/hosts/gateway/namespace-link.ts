/** Runs the gateway's inner half in a network namespace of this machine. Outbound traffic other than image pulls uses slirp4netns. */
import type { ComponentDeps } from '../../../../base/component.js'
import { QuorateError } from '../../../../base/errors.js'
import { type BoundChild, spawnBound } from '../../../../base/node/bound-child.js'
import { spawnSync } from '../../../../base/node/child-process.js'
import type { LossyWrite } from '../../../../base/node/log-writer.js'
import { recordVariable } from '../../../home/run-record.js'
import { recordEgressFailure, startEgress } from '../../../linux/egress.js'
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
  deps: ComponentDeps,
  write: LossyWrite,
  fail: (error: Error) => void,
): Promise<Relay> {
  // This comes first, because the gateway counts as ready once the inner half listens.
  const slirp = egress && (await startLabEgress(egress.fabricPid, egress.address, deps))
  const api = await relay({ host: '127.0.0.1', port: apiPort }, { path: sockets.api })
  const [program = '', ...args] = innerCommand
  const inner = spawnBound(program, args, { env: { ...process.env, [recordVariable]: undefined } })
  for (const stream of [inner.stdout, inner.stderr]) stream.setEncoding('utf8').on('data', write)
  const onExit = (): void => fail(new QuorateError('ProcessEnded', "the gateway's process in the cluster network exited"))
  inner.once('exit', onExit)
  deps.logger.info('Forwarding a local port to the API', { address: `127.0.0.1:${apiPort}` })
  return {
    close() {
      inner.off('exit', onExit)
      for (const child of [inner, slirp]) child?.kill('SIGKILL')
      api.close()
    },
  }
}

async function startLabEgress(fabricPid: number, address: string, deps: ComponentDeps): Promise<BoundChild | undefined> {
  // The gateway runs in the lab's directory for such files.
  const directory = process.cwd()
  const rules = spawnSync('nsenter', ['--target', String(fabricPid), '--net', 'nft', '--file', '-'], {
    input: egressRules(address),
    encoding: 'utf8',
  })
  if (rules.status === 0) return startEgress({ pid: fabricPid, directory }, deps)
  recordEgressFailure(directory, `nft failed: ${rules.error?.message ?? rules.stderr.trim()}`, deps)
  return undefined
}
