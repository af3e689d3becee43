import type { KubeObject } from '../../../api/object.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { grouped } from '../../workloads.js'
import { authorityFault } from './authority.js'
import { type Backend, backendOf } from './backend.js'
import { guardsItself, matchedText, namespacesText, type Webhook } from './webhook-rules.js'

const defaultPort = 443
/** An add-on that was just installed is still starting its server. */
const youngMs = 120_000
const evidenceMost = 4

interface Configured {
  readonly configuration: Subject
  readonly webhook: Webhook
}

interface Ill extends Configured {
  readonly fault: string
  readonly because: readonly Subject[]
}

/** One that nobody answers refuses everything that it is asked about, often every new pod of the cluster; nothing else shows why. */
export const webhooks: Check = {
  id: 'webhooks',
  area: 'control-plane',
  title: 'admission webhooks whose Service is unavailable or whose caBundle is invalid',
  async run(cluster) {
    const ill = await illOf(cluster, await configured(cluster))
    const together = grouped(ill, ({ configuration, webhook, fault }) => `${subjectText(configuration)} ${webhook.failurePolicy} ${fault}`)
    return Promise.all(together.map((group) => findingOf(cluster, group)))
  },
}

async function configured(cluster: ClusterView): Promise<readonly Configured[]> {
  const [validating, mutating] = await Promise.all([
    cluster.list(resources.validatingWebhookConfigurations),
    cluster.list(resources.mutatingWebhookConfigurations),
  ])
  const isSettled = ({ metadata }: KubeObject) => cluster.nowMs - Date.parse(metadata.creationTimestamp ?? '') > youngMs
  return [
    ...validating
      .filter(isSettled)
      .map((each) => ({ configuration: subjectOf('ValidatingWebhookConfiguration', each), webhooks: each.webhooks })),
    ...mutating
      .filter(isSettled)
      .map((each) => ({ configuration: subjectOf('MutatingWebhookConfiguration', each), webhooks: each.webhooks })),
  ].flatMap(({ configuration, webhooks: each = [] }) => each.map((webhook) => ({ configuration, webhook })))
}

async function illOf(cluster: ClusterView, all: readonly Configured[]): Promise<readonly Ill[]> {
  const backends = new Map<string, Promise<Backend>>()
  const ill = all.map(async (each): Promise<readonly Ill[]> => {
    const { service, caBundle } = each.webhook.clientConfig
    // What is behind a URL is out of sight.
    if (!service || !each.webhook.rules?.length) return []
    const { namespace, name, port = defaultPort } = service
    const key = `${namespace}/${name}:${port}`
    const asked = backends.get(key) ?? backendOf(cluster, { namespace, name, port })
    backends.set(key, asked)
    const backend = await asked
    if (backend.fault) return [{ ...each, fault: backend.fault, because: backend.because }]
    const fault = authorityFault(caBundle, cluster.nowMs)
    return fault ? [{ ...each, fault, because: [] }] : []
  })
  return (await Promise.all(ill)).flat()
}

async function findingOf(cluster: ClusterView, group: readonly [Ill, ...Ill[]]): Promise<Finding> {
  const [{ configuration, webhook, fault, because }] = group
  const namespaces = await cluster.list(resources.namespaces)
  const home = namespaces.find(({ metadata }) => metadata.name === webhook.clientConfig.service?.namespace)
  const isIgnored = webhook.failurePolicy === 'Ignore'
  const isLocked = !isIgnored && group.some((each) => guardsItself(each.webhook, home))
  const matched = matchedText(group.map((each) => each.webhook))
  return {
    cause: `${subjectText(configuration)} ${isIgnored ? 'is skipped for' : 'rejects'} ${matched}: ${fault}`,
    about: [configuration],
    because,
    evidence: [
      ...group
        .slice(0, evidenceMost)
        .map(
          ({ webhook: each }) =>
            `webhook ${each.name} (failurePolicy ${each.failurePolicy ?? 'Fail'}): ${matchedText([each])} ${namespacesText(each)}`,
        ),
      ...(isLocked ? [`it also intercepts new pods in its own namespace ${home?.metadata.name}, so its own pods cannot be recreated`] : []),
    ],
    remedy: sh`Restore the webhook server. If you cannot wait, delete the configuration so that these requests are admitted unchecked: kubectl delete ${configuration.kind.toLowerCase()} ${configuration.name}`,
    ...(isIgnored ? { isRisk: true as const } : {}),
  }
}
