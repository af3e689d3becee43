/** The faults, which are the same for both sides. */
import { bootTimeoutMs } from '../../src/local/command-host.js'
import type { Host } from '../../src/local/providers/hosts/driver.js'
import { kubectl, maintain, memberStatus } from './control-plane.js'

export interface Scenario {
  readonly title: string
  /** True if the fault affects only the holder of the virtual IP. The other faults affect the writes of all nodes. */
  readonly isFailover: boolean
  /** The time that the fault must add to a write, which does not count against its deadline. */
  readonly writeDelayMs?: number
  readonly inject: (holder: Host, hosts: readonly Host[]) => Promise<unknown>
  readonly repair: (holder: Host, hosts: readonly Host[]) => Promise<unknown>
}

const webhookSeconds = 3
const webhookPort = 9443
const webhooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'
const deadWebhook = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'dead' },
  webhooks: [
    {
      name: 'dead.bench.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Ignore',
      timeoutSeconds: webhookSeconds,
      clientConfig: { url: `https://127.0.0.1:${webhookPort}/` },
      rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: ['*'] }],
    },
  ],
}

function dropIncoming(host: Host, match: string): Promise<string> {
  return host.must(['nft', `table ip outage { chain input { type filter hook input priority 0; ${match} drop; }; }`])
}

function stopDropping(host: Host): Promise<string> {
  return host.must(['nft', 'delete table ip outage'])
}

async function setAlarm(host: Host, action: 'ACTIVATE' | 'DEACTIVATE'): Promise<void> {
  await maintain(host, 'alarm', { action, alarm: 'NOSPACE', memberID: (await memberStatus(host)).header.member_id })
}

/** `killed` is last, because it has the slowest recovery, for which the last round need not wait. */
export const scenarios: Readonly<Record<string, Scenario>> = {
  webhook: {
    title: 'dead webhook',
    isFailover: false,
    writeDelayMs: webhookSeconds * 1000,
    inject: async (holder, hosts) => {
      await Promise.all(hosts.map((host) => dropIncoming(host, `tcp dport ${webhookPort}`)))
      await kubectl(holder, ['create', '--validate=false', '--filename=-'], JSON.stringify(deadWebhook))
    },
    repair: async (holder, hosts) => {
      await Promise.all(hosts.map(stopDropping))
      await kubectl(holder, ['delete', `--raw=${webhooks}/${deadWebhook.metadata.name}`])
    },
  },
  nospace: {
    title: 'NOSPACE',
    isFailover: false,
    inject: (holder) => setAlarm(holder, 'ACTIVATE'),
    repair: (holder) => setAlarm(holder, 'DEACTIVATE'),
  },
  frozen: { title: 'frozen holder', isFailover: true, inject: (holder) => holder.pause(), repair: (holder) => holder.resume() },
  partitioned: {
    title: 'one-way partition',
    isFailover: true,
    inject: (holder, hosts) => dropIncoming(holder, `iifname != lo ip saddr { ${hosts.map(({ ip }) => ip).join(', ')} }`),
    repair: stopDropping,
  },
  killed: {
    title: 'killed holder',
    isFailover: true,
    inject: (holder) => holder.turnOff('kill'),
    repair: (holder) => holder.boot(bootTimeoutMs),
  },
}
