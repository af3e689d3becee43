/** Tests the webhooks that have a URL instead of a Service. No object shows their state, and with failurePolicy Ignore no error does. */
import type { Check, Finding } from '../../findings/check.js'
import { type Configuration, configurationsIn, matchedText, type Webhook, webhookText } from '../../checks/control-plane/webhook-rules.js'
import type { Entry } from '../../objects/lookups.js'
import { kubectlOn, lastResort } from '../../objects/kubectl.js'
import { subjectText } from '../../objects/subject.js'
import type { ConnectionFailure, Hosts } from '../host.js'
import { allFindings } from '../per-host.js'
import { runPatiently } from '../sockets.js'
import { unreadable } from '../view.js'
import { allInstances, type Instance } from './instances.js'

const webhooksMax = 20
const defaultTimeoutSeconds = 10
/** The other exit codes of curl show that a server responds, for example with a demand for a client certificate. */
const curlFailures: Readonly<Record<number, ConnectionFailure>> = { 6: 'fails', 7: 'fails', 28: 'times out' }

export const webhookUrls: Check<Hosts> = {
  id: 'webhook-urls',
  area: 'control-plane',
  title: 'admission webhooks whose URL the API servers cannot reach',
  explanation: {
    reads:
      "Webhook configurations. From the hosts of the API servers, it also sends a GET without credentials to each URL's host and port.",
    manually: 'On a control plane node, connect to the URL of each webhook.',
    commands: ['curl -k --max-time 10 https://HOST:PORT/'],
  },
  async run(hosts) {
    const servers = (await allInstances(hosts)).filter(callsDirectly)
    if (!hosts.api || servers.length === 0) return []
    const targets = configurationsIn(hosts.api.known).flatMap((configuration) =>
      (configuration.object.webhooks ?? []).filter(hasUrl).map((webhook) => ({ configuration, webhook })),
    )
    return allFindings(
      targets.slice(0, webhooksMax).map(async ({ configuration, webhook }) => {
        const { origin } = new URL(webhook.clientConfig.url ?? '')
        const failures = await Promise.all(servers.map((server) => failureFrom(hosts, server, origin)))
        const failure = failures.includes('times out') ? 'times out' : 'fails'
        return failures.includes(undefined) ? [] : [findingOf(configuration, webhook, origin, failure)]
      }),
      targets.length > webhooksMax ? [unreadable(`only ${webhooksMax} of ${targets.length} webhooks were tested`)] : [],
    )
  },
}

const hasUrl = ({ rules = [], clientConfig: { url = '' } }: Webhook): boolean =>
  rules.length > 0 && url.startsWith('https://') && URL.canParse(url)

/** A test from the host says nothing about an API server that calls webhooks through a proxy. */
const callsDirectly = ({ component, flags, text, host }: Instance): boolean =>
  component === 'kube-apiserver' && !host.isolation && !flags.has('egress-selector-config-file') && !/https_proxy/i.test(text)

async function failureFrom({ testLoopback }: Hosts, { view }: Instance, origin: string): Promise<ConnectionFailure | undefined> {
  if (!view.canRun) return testLoopback?.(origin)
  const curl = ['curl', '--disable', '--silent', '--insecure', '--globoff', '--noproxy', '*', '--output', '/dev/null']
  const { code } = await runPatiently(view, (seconds) => [...curl, '--max-time', seconds, origin])
  if (code === 127) throw unreadable('cannot test webhooks without curl')
  return curlFailures[code]
}

function findingOf({ subject, object }: Entry<Configuration>, webhook: Webhook, origin: string, failure: ConnectionFailure): Finding {
  const { failurePolicy, timeoutSeconds = defaultTimeoutSeconds } = webhook
  const requests = matchedText([webhook])
  const isHarmless = failurePolicy === 'Ignore' && failure === 'fails'
  const harm = failurePolicy === 'Ignore' ? `delays ${requests} by ${timeoutSeconds} s` : `rejects ${requests}`
  return {
    cause: `${subjectText(subject)} ${isHarmless ? `is skipped for ${requests}` : harm}: the connection to ${origin} ${failure}`,
    about: [subject],
    // A firewall rule that drops the calls is about the same configuration.
    because: [subject],
    evidence: [webhookText(webhook)],
    remedy: 'Restore the webhook server. If it is no longer needed, delete the webhook so that these requests are admitted unchecked.',
    // The configuration's other webhooks must stay in force.
    commands: object.webhooks?.length === 1 && !isHarmless ? lastResort(subject) : [kubectlOn('describe', subject)],
    ...(isHarmless ? { isRisk: true } : { isClusterWide: true }),
  }
}
