/** Classifies image pull errors by the messages of containerd, CRI-O and registries, because the API has one reason for all of them. */
import type { Pod } from '../../api/types/core-v1.js'
import { factOf, isFailedConnection, isFailedLookup } from '../logs/facts.js'
import { clipped } from '../objects/text.js'
import { type Conclusion, quoted } from '../findings/conclusion.js'

const denial =
  /pull access denied|insufficient_scope|403 Forbidden|authentication required|unauthorized|no basic auth|access forbidden|access to the resource is denied/i
const absence = /not found|manifest unknown/i

const toLogIn = 'A private image needs imagePullSecrets.'
const toName = 'Check the image name and tag.'
/** A locally built image is not in any registry. */
const toLoad =
  'If you built the image locally, load it into the nodes with `quorate load` or `kind load`, and set imagePullPolicy: IfNotPresent.'

/** Removes the prefixes of wrapped errors, which only repeat the image name. */
export const pullText = (message: string): string => clipped(message.replace(/^.*(?:unpack image|resolve reference) "[^"]*": /s, ''))

export const pullSecretsOf = ({ spec }: Pod): readonly string[] => (spec?.imagePullSecrets ?? []).flatMap(({ name }) => name || [])

/** Returns the reason for a failed pull. A denial comes first, because a registry that denies access may also report "not found". */
export function pullFailure(image: string, error: string, secrets: readonly string[] = []): Conclusion {
  const registry = registryOf(image)
  const unrelated = failureDespiteLogin(registry, error)
  if (unrelated) return unrelated
  if (/toomanyrequests|429 Too Many Requests/i.test(error))
    return { why: `${registry} is rate limiting pulls`, remedy: 'Wait, authenticate with imagePullSecrets, or use a registry mirror.' }
  if (denial.test(error) && secrets.length > 0)
    return {
      why: `${registry} has no such image, or image pull Secret ${secrets.join(', ')} has no valid credentials for it`,
      remedy: `${toName} The Secret needs the type kubernetes.io/dockerconfigjson, and a current login for exactly ${registry}.`,
    }
  if (denial.test(error))
    return { why: `${registry} has no such image, or requires credentials for it`, remedy: `${toName} ${toLogIn} ${toLoad}` }
  if (absence.test(error)) return { why: `${registry} has no such image or tag`, remedy: `${toName} ${toLoad}` }
  const message = innermost(error) || 'the container runtime reported no reason'
  return { why: '', message, remedy: `${toName} Check that the nodes can reach the registry. ${toLogIn}` }
}

/** Returns the reason for a failed pull if no credentials could have prevented it. */
export function failureDespiteLogin(registry: string, error: string): Conclusion | undefined {
  if (/not present with pull policy of Never|ErrImageNeverPull/.test(error))
    return { why: 'the image is not on the node, and imagePullPolicy is Never', remedy: toLoad }
  if (/couldn't parse image|invalid reference format|InvalidImageName/i.test(error))
    return { why: 'the image name is invalid', remedy: `${toName} It must be in lowercase, without a scheme, spaces or an unset variable.` }
  if (/manifest version 2, schema 1|manifest\.v1\+prettyjws|schema 1 image/i.test(error))
    return {
      why: 'the image has a format that the container runtime no longer supports',
      remedy: 'Use a newer tag, or build and push the image again with a current tool.',
    }
  if (/no match(?:ing manifest)? for (?:platform|\S+\/\S+)|no image found in (?:manifest list|image index)/.test(error))
    return { why: "the image is not built for the node's CPU architecture", remedy: 'Build the image for the architecture of the nodes.' }
  if (denial.test(error) || absence.test(error)) return undefined
  if (/no space left on device/.test(error))
    return { why: "the node's disk is full", remedy: 'Free space on the file system of the container runtime, or enlarge it.' }
  if (/context canceled|code = DeadlineExceeded desc = context|unexpected EOF/.test(error))
    return {
      why: 'the download did not finish',
      message: innermost(error),
      remedy:
        "Check the connection and any proxy between the node and the registry. For a large image, raise the kubelet's runtimeRequestTimeout or the runtime's pull timeout.",
    }
  if (/server gave HTTP response to HTTPS client/.test(error))
    return { why: `${registry} serves HTTP, not HTTPS`, remedy: 'Allow plain HTTP for it in the container runtime configuration.' }
  // Drop the quoted names and URLs, whose words could pass for an error.
  const fact = factOf(error.replace(/"[^" ]*"/g, ''))
  if (isFailedLookup(fact))
    return {
      why: `the hostname ${fact?.host ?? registry} does not resolve on the node`,
      remedy: "Correct the registry's hostname, or give the nodes a DNS server that knows it. Nodes do not use the cluster's DNS.",
    }
  const message = innermost(error)
  if (fact?.kind === 'untrusted-certificate')
    return {
      why: `the node does not trust the certificate of ${registry}`,
      message,
      remedy: error.includes('expired')
        ? "Renew the registry's certificate, or correct the node's clock."
        : 'Install its CA certificate on the nodes, and restart the container runtime. The certificate must also have that name.',
    }
  const remedy = /^(?:localhost|127\.0\.0\.1)\b/.test(registry)
    ? `Each node pulls from its own localhost, so push the image to a registry that the nodes can reach. ${toLoad}`
    : "Check that the registry is running, and check any proxy or firewall between it and the nodes. Nodes in a private network need a NAT gateway, a mirror, or HTTPS_PROXY in the container runtime's service."
  return isFailedConnection(fact) ? { why: `the node cannot reach ${registry}`, message, remedy } : undefined
}

const innermost = (error: string): string | undefined => quoted(/x509: (.+)/.exec(error)?.[1] ?? error.split(': ').at(-1))

/** As in Docker, the part before the first slash is a registry only if it looks like a hostname. */
export function registryOf(image: string): string {
  const [first = '', ...rest] = image.split('/')
  return rest.length > 0 && /[.:]|^localhost$/.test(first) ? first : 'docker.io'
}
