import { createPrivateKey, X509Certificate } from 'node:crypto'
import type { Container } from '../../../api/types/core-v1.js'
import { credentialsFor, credentialsInSecret } from '../../../kubelet/runtimes/cri/credentials.js'
import { parseImageName } from '../../../kubelet/runtimes/cri/image-name.js'
import type { Check, Finding } from '../../findings/check.js'
import type { SecretData } from '../../reads/cluster-view.js'
import { unlessInvalid } from '../../objects/parsing.js'
import { PartlyChecked, unlessUnknown } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import type { PodContainer } from '../../objects/workloads.js'
import { pullSecretsOf, registryOf } from '../../errors/pull-failure.js'
import { podFindings, type PodProblem } from '../../findings/conclusion.js'

/** The only check that reads the values of Secrets. No finding contains a value, or an error that could quote one. */
export const secretContents: Check = {
  id: 'secret-contents',
  area: 'application',
  title: 'Secrets with trailing whitespace, the wrong registry or an unusable certificate (needs --read-secrets)',
  explanation: {
    reads: 'The Secrets of failing pods and of Ingresses.',
    manually: 'Decode the value, and look at its last byte, its registries, or its names and dates.',
    commands: ["kubectl get secret NAME -n NAMESPACE -o 'jsonpath={.data.KEY}' | base64 -d | tail -c 1 | od -c"],
  },
  async run(cluster) {
    const { secretData: read, containers } = cluster
    const failing = containers.filter((each) => hasRunAndFails(each) && sourcesOf(each.container).length > 0)
    const rejected = containers.filter(isPullRejected)
    if (!read && failing.length + rejected.length === 0) return []
    if (!read) throw new PartlyChecked('failing pods use Secrets. To check their contents, pass --read-secrets', [])
    const problems = await Promise.all([
      ...failing.map((each) => trailingWhitespace(each, cluster.ownerText(each.pod), read)),
      ...rejected.map((each) => missingLogin(each, cluster.ownerText(each.pod), read)),
    ])
    const found = problems.filter((each) => each !== undefined)
    const findings = [...podFindings(found, ['PodSpec']), ...(await certificateFindings(cluster, read))]
    return unlessUnknown(findings, { ingresses: cluster.known.ingresses })
  },
}

const lineBytesMax = 4_096

function hasRunAndFails({ status }: PodContainer): boolean {
  return status !== undefined && !status.ready && (status.restartCount > 0 || status.state?.running !== undefined)
}

/** A source without a key imports the whole Secret. */
function sourcesOf({ env = [], envFrom = [] }: Container): readonly { readonly name?: string; readonly key?: string }[] {
  return [...env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []), ...envFrom.flatMap(({ secretRef }) => secretRef ?? [])]
}

/** Finds a variable that ends in whitespace, usually because `echo` added a newline before the value was encoded. */
async function trailingWhitespace({ pod, container }: PodContainer, owner: string, read: SecretData): Promise<PodProblem | undefined> {
  const { namespace = '' } = pod.metadata
  for (const { name, key: wanted } of sourcesOf(container))
    for (const [key, value] of name ? await read(namespace, name) : []) {
      // Match only a single line, because a value such as a certificate ends in a newline on purpose.
      const [, end] = /^[^\n]*\S(\s+)$/.exec(value.toString('utf8', 0, lineBytesMax)) ?? []
      if (key !== (wanted ?? key) || end === undefined || value.length > lineBytesMax) continue
      return {
        pod,
        cause: `key ${key} of Secret ${namespace}/${name} ends in ${end.includes('\n') ? 'a newline' : 'whitespace'}, and ${owner} uses it as a variable`,
        observed: `container ${container.name} is failing`,
        remedy: 'Store the value without it, and restart the pods. To encode a value, use `printf %s` instead of `echo`.',
        confidence: 'likely',
        isLatent: true,
      }
    }
  return undefined
}

function isPullRejected({ pod, status }: PodContainer): boolean {
  const { reason = '', message = '' } = status?.state?.waiting ?? {}
  return reason.includes('ImagePull') && pullSecretsOf(pod).length > 0 && /authoriz|authenticat|denied|forbidden/i.test(message)
}

/** Finds image pull Secrets that have no entry for the registry which rejects the pull. */
async function missingLogin({ pod, container }: PodContainer, owner: string, read: SecretData): Promise<PodProblem | undefined> {
  const { image = '' } = container
  const secrets = await Promise.all(pullSecretsOf(pod).map((name) => read(pod.metadata.namespace ?? '', name)))
  const credentials = secrets.flatMap((data) => credentialsInSecret((key) => data.get(key)))
  // Leave a Secret that does not exist to the image-pull check.
  if (secrets.some(({ size }) => size === 0) || credentialsFor(parseImageName(image), credentials).length > 0) return undefined
  return {
    pod,
    cause: `no image pull Secret of ${owner} (${pullSecretsOf(pod).join(', ')}) has credentials for ${registryOf(image)}`,
    observed: `the registry rejects the pull of ${image}`,
    remedy: `Create the Secret again with --docker-server=${registryOf(image)}.`,
    isLatent: true,
  }
}

/** Validates the certificates that Ingresses serve. Clients reject a wrong one, although every object looks healthy. */
async function certificateFindings(cluster: Snapshot, read: SecretData): Promise<readonly Finding[]> {
  const entries = (cluster.known.ingresses ?? []).flatMap((each) =>
    (each.spec?.tls ?? []).map((tls) => ({ ingress: subjectOf('Ingress', each), ...tls })),
  )
  const findings = entries.map(async ({ ingress, secretName, hosts = [] }): Promise<Finding | []> => {
    if (!secretName) return []
    const secret = { ...ingress, kind: 'Secret', name: secretName }
    const data = await read(secret.namespace, secret.name)
    const problem = data.size > 0 ? certificateProblem(data, hosts, cluster.nowMs) : undefined
    if (!problem) return []
    return {
      cause: `${subjectText(secret)} of ${subjectText(ingress)} has ${problem}`,
      about: [ingress],
      because: [secret],
      evidence: [`the Ingress serves ${hosts.join(', ') || 'its hosts'} with this Secret`],
      remedy: 'Issue a new certificate for these hosts. If a controller such as cert-manager owns the Secret, correct its Certificate.',
    }
  })
  return (await Promise.all(findings)).flat()
}

function certificateProblem(data: ReadonlyMap<string, Buffer>, hosts: readonly string[], nowMs: number): string | undefined {
  const certificate = unlessInvalid(() => new X509Certificate(data.get('tls.crt') ?? ''))
  const key = unlessInvalid(() => createPrivateKey(data.get('tls.key') ?? ''))
  if (!certificate) return 'no valid certificate in tls.crt'
  if (!key || !certificate.checkPrivateKey(key)) return 'a tls.key that does not belong to its certificate'
  const [from, to] = [new Date(certificate.validFrom), new Date(certificate.validTo)]
  if (to.getTime() < nowMs) return `a certificate that expired at ${to.toISOString()}`
  if (from.getTime() > nowMs) return `a certificate that is not valid before ${from.toISOString()}`
  // Only a wildcard certificate matches an arbitrary label.
  const missing = hosts.find((host) => !certificate.checkHost(host.replace('*', 'any-label'), { subject: 'never' }))
  return missing && `a certificate that is not valid for ${missing}, only for ${certificate.subjectAltName ?? 'its subject'}`
}
