/** The checks of the network daemons that run on every node: kube-proxy and the pod network. */
import { parseShapedFile } from '../../../../api/codec/yaml/shaped-file.js'
import { type Cidr, contains, formatIp, parseCidr, parseIp } from '../../../../api/ip.js'
import type { Service } from '../../../../api/types/core-v1.js'
import { QuorateError } from '../../../../base/errors.js'
import { flagsIn } from '../../../../base/flags-in.js'
import { withBrackets } from '../../../../base/host-port.js'
import { silentLogger } from '../../../../base/logger.js'
import { currentCluster, parseKubeconfig } from '../../../../client/kubeconfig/config.js'
import { kubeProxyConfigShape } from '../../../../proxy/config-shape.js'
import { configOf, type Document } from '../../../../proxy/config.js'
import type { Check, Finding } from '../../../findings/check.js'
import { logQuote } from '../../../logs/evidence.js'
import { factOf, isUnreachable } from '../../../logs/facts.js'
import { readObject } from '../../../reads/read-object.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { subjectText } from '../../../objects/subject.js'
import type { Mistake } from '../../../findings/conclusion.js'
import { apiServerEndpoints } from '../services.js'
import { inspectAddon } from './addon-logs.js'
import { type Addon, addonsOf, argvOf, isQuorateImage, productOf } from './addons.js'
import { clusterSettings } from './cluster-settings.js'
import { daemonErrors } from './daemon-errors.js'
import type { ConfigMapFile } from './file-patch.js'
import { fileText, flagReference, invalidFile, mountedFile, oldPodsNote, type Reference, rewriteCommands } from './mounted-file.js'

/** Inspects kube-proxy even if it is ready. It has no readiness probe, and its old rules can hide a failure for days. */
export const kubeProxy: Check = {
  id: 'kube-proxy',
  area: 'network',
  title: 'kube-proxy with a missing or invalid configuration, or with errors in its log',
  explanation: {
    reads: 'The kube-proxy pods, their logs and their ConfigMap.',
    manually: 'Compare the --config flag with the keys of the ConfigMap, check the server in its kubeconfig, and read the log.',
    commands: ['kubectl get daemonset,configmap kube-proxy -n kube-system -o yaml', 'kubectl logs -n kube-system -l k8s-app=kube-proxy'],
  },
  run: (cluster) => inspectDaemons(cluster, 'proxy', proxyMistake),
}

export const networkAddon: Check = {
  id: 'network-addon',
  area: 'network',
  title: 'pod network add-ons with a wrong kubeconfig or a known error in their log',
  explanation: {
    reads: 'The pods of the pod network, their logs and their ConfigMaps.',
    manually: "Read the log of the add-on's pod on the affected node.",
    commands: ['kubectl get pods -A -o wide', 'kubectl logs POD -n NAMESPACE --all-containers'],
  },
  run: (cluster) => inspectDaemons(cluster, 'network', flagMistake),
}

async function inspectDaemons(cluster: Snapshot, role: Addon['role'], mistakeOf: typeof proxyMistake): Promise<readonly Finding[]> {
  const findings = (await addonsOf(cluster, role)).map((addon) =>
    inspectAddon(cluster, addon, {
      mistake: (lines) => mistakeOf(cluster, addon, lines),
      errors: (pod) => daemonErrors(cluster, addon, pod),
    }),
  )
  return (await Promise.all(findings)).flat()
}

/** Splits each argument into words, because some installers start kube-proxy through a shell. */
const flagOf = (addon: Addon, name: string): string | undefined => flagsIn(argvOf(addon).flatMap((word) => word.split(/\s+/))).get(name)

/** Checks the file in --kubeconfig. Of the pod networks, it checks only Quorate's. */
async function flagMistake(cluster: Snapshot, addon: Addon, lines: readonly string[]): Promise<Mistake | undefined> {
  const path = (addon.role === 'proxy' || isQuorateImage(addon)) && flagOf(addon, 'kubeconfig')
  return path ? kubeconfigMistake(cluster, addon, flagReference(addon, '--kubeconfig', path, isKubeconfig), lines) : undefined
}

async function proxyMistake(cluster: Snapshot, addon: Addon, lines: readonly string[]): Promise<Mistake | undefined> {
  const path = flagOf(addon, 'config')
  if (!path) return flagMistake(cluster, addon, lines)
  const reference = flagReference(addon, '--config', path, (_, text) => text.includes('KubeProxyConfiguration'))
  const { file, mistake } = await mountedFile(cluster, addon, reference)
  if (!file) return mistake
  let document: Document
  try {
    document = parseShapedFile(file.text, file.key, { shape: kubeProxyConfigShape, logger: silentLogger })
    if (document.kind !== 'KubeProxyConfiguration') return invalidFile(addon, file, 'its kind must be KubeProxyConfiguration')
    const modes = isQuorateImage(addon) ? ['iptables', 'nftables'] : ['iptables', 'ipvs', 'nftables']
    if (document.mode && !modes.includes(`${document.mode}`))
      return {
        cause: `mode "${document.mode}" of ${fileText(file)} is not a mode that this kube-proxy supports`,
        evidence: [`image ${addon.container.image} supports ${modes.join(', ')}`],
        remedy: 'Set the mode to iptables, which is the default, and restart kube-proxy.',
        commands: rewriteCommands(addon, file, withField(file, 'mode', 'iptables')),
      }
    // Apply the other rules of Quorate's kube-proxy only to that program. An invalid range has its own finding.
    if (isQuorateImage(addon) && rangesOf(document).every(Boolean)) configOf(document, '')
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error
    return invalidFile(addon, file, error.message)
  }
  const wrong = await wrongClusterCidr(cluster, addon, file, document)
  if (wrong && !wrong.isRisk) return wrong
  const { kubeconfig } = (document.clientConnection ?? {}) as { readonly kubeconfig?: string }
  const pointAt = (to: string) => rewriteCommands(addon, file, withField(file, 'kubeconfig', to))
  const field = { name: 'clientConnection.kubeconfig', path: kubeconfig ?? '', isSuitable: isKubeconfig, pointAt }
  return (kubeconfig && (await kubeconfigMistake(cluster, addon, field, lines))) || wrong
}

/** Returns the text of the file with the first field of this name changed. */
function withField({ text }: ConfigMapFile, name: string, value: string): string {
  return text.replace(new RegExp(`(\\b${name}"?: *)("[^"]*"|\\S+)`), (_, head: string) => head + JSON.stringify(value))
}

const rangesOf = ({ clusterCIDR }: Document): readonly (Cidr | undefined)[] =>
  (`${clusterCIDR ?? ''}`.match(/[^,]+/g) ?? []).map((range) => parseCidr(range.trim()))

/** A valid but wrong range is only a risk. Services still work, but kube-proxy treats pods as external clients. */
async function wrongClusterCidr(cluster: Snapshot, addon: Addon, file: ConfigMapFile, document: Document): Promise<Mistake | undefined> {
  const text = `${document.clusterCIDR}`
  const ranges = rangesOf(document)
  const isValid = ranges.every(Boolean)
  const ips = cluster.pods.flatMap(({ spec, status }) => (spec?.hostNetwork ? [] : (parseIp(status?.podIP ?? '') ?? [])))
  const hasPods = ranges.some((range) => range && ips.some((ip) => contains(range, ip)))
  if (isValid && (ranges.length === 0 || ips.length === 0 || hasPods)) return undefined
  const ownRange = weaveRange(await addonsOf(cluster, 'network'))
  const podSubnet = ownRange ?? (await clusterSettings(cluster)).podSubnet ?? ''
  const wanted = file.text.includes(podSubnet) ? '' : podSubnet
  const advice = {
    remedy: `Set clusterCIDR to ${wanted || 'the range of the pod network, or leave it empty'}, and restart kube-proxy.`,
    commands: rewriteCommands(addon, file, withField(file, 'clusterCIDR', wanted)),
  }
  if (!isValid) return { cause: `clusterCIDR "${text}" of ${fileText(file)} is not a valid CIDR`, evidence: [oldPodsNote], ...advice }
  return {
    cause: `clusterCIDR ${text} of ${fileText(file)} contains no pod, so kube-proxy masquerades traffic from pods to Services`,
    evidence: [
      `pods have addresses such as ${ips[0] && formatIp(ips[0])}, which servers and NetworkPolicies then do not see`,
      ...(ownRange ? [`Weave Net takes them from its IPALLOC_RANGE, ${ownRange}, and ignores the cluster's pod CIDR`] : []),
    ],
    ...advice,
    isRisk: true,
  }
}

const weaveDefaultRange = '10.32.0.0/12'

/** Returns the range of the pods' addresses, if Weave Net is the only pod network and its manifest shows the range. */
function weaveRange(networks: readonly Addon[]): string | undefined {
  const [addon, other] = networks.filter(productOf)
  if (!addon || other || productOf(addon) !== 'weave') return undefined
  const variable = addon.container.env?.findLast(({ name }) => name === 'IPALLOC_RANGE')
  if (variable ? variable.valueFrom : addon.container.envFrom?.length) return undefined
  const range = variable?.value || weaveDefaultRange
  return parseCidr(range) ? range : undefined
}

const isKubeconfig = (_: string, text: string): boolean => /\bclusters"?:/.test(text)

const isConnectionError = (line: string): boolean => isUnreachable(factOf(line)) || /certificate|x509|no response/i.test(line)

/** Checks the kubeconfig of an add-on that cannot use the Service "kubernetes", because it provides Services or the network for them. */
async function kubeconfigMistake(
  cluster: Snapshot,
  addon: Addon,
  reference: Reference,
  lines: readonly string[],
): Promise<Mistake | undefined> {
  const { file, mistake } = await mountedFile(cluster, addon, reference)
  if (!file) return mistake
  let server: URL
  try {
    server = new URL(currentCluster(parseKubeconfig(file.text, file.key))?.value.server ?? '')
  } catch (error) {
    return invalidFile(addon, file, error instanceof QuorateError ? error.message : 'its current context has no valid server URL')
  }
  const [known, service] = await Promise.all([
    knownServers(cluster),
    readObject<Service>(cluster, '/api/v1/namespaces/default/services/kubernetes'),
  ])
  const [right] = known
  if (!right || known.some(({ origin }) => origin === server.origin)) return undefined
  // A load balancer can have names and addresses that the cluster does not record, so an unknown server alone is no fault.
  const complaint = lines.findLast((line) => line.includes(server.hostname) && isConnectionError(line))
  const sameHost = known.find(({ hostname }) => hostname === server.hostname && !/^(127\.|localhost$)/.test(hostname))
  const isCircular = addon.role === 'proxy' && server.hostname === service?.spec?.clusterIP
  if (!complaint && !sameHost && !isCircular) return undefined
  const wanted = (sameHost ?? right).origin
  return {
    cause: `${fileText(file)} names the server ${server.origin}, but the API server is at ${wanted}`,
    evidence: [complaint ? logQuote(complaint) : `${subjectText(addon.subject)} reads this file when its pods start`],
    remedy: `Set the server to ${wanted}, and restart the pods.`,
    commands: rewriteCommands(addon, file, file.text.replace(/(\bserver"?: *"?)[^\s",]+/, `$1${wanted}`)),
    confidence: complaint ? 'certain' : 'likely',
    symptom: 'setting',
  }
}

/** Returns the address that joining nodes use, followed by the addresses of the individual API servers. */
async function knownServers(cluster: Snapshot): Promise<readonly URL[]> {
  const [{ server }, slice] = await Promise.all([clusterSettings(cluster), apiServerEndpoints(cluster)])
  const hosts = (slice?.endpoints ?? []).flatMap(({ addresses }) => addresses)
  const urls = [server ?? '', ...hosts.map((host) => `https://${withBrackets(host)}:${slice?.ports?.[0]?.port}`)]
  return urls.filter((url) => URL.canParse(url)).map((url) => new URL(url))
}
