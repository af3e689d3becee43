/** The mistakes in a Corefile that parses. They are found before the pods reload it, and without their logs. */
import { implementedPlugins, knownPlugins } from '../../../../dns/plugins/registry.js'
import type { Finding } from '../../../check.js'
import { subjectText } from '../../../subject.js'
import { isMisspelled } from '../nearest-workload.js'
import { type Addon, affectedBy, isQuorateImage } from './addons.js'
import { type Corefile, directivesNamed, forwardsToResolvConf, oldPodsNote, withLine } from './corefile.js'
import { rewriteCommands } from './mounted-file.js'
import { editCommand, patchPodsCommand } from './repairs.js'

export interface DnsSetup {
  readonly addon: Addon
  readonly corefile: Corefile
  /** The cluster domain that pods search, if it is known. */
  readonly domain: string | undefined
  /** The cluster IPs of the DNS Service. Empty if this workload is not the cluster's DNS server. */
  readonly serviceIps: readonly string[]
}

type Mistake = Omit<Finding, 'about'>

/** Returns the first mistake, because it usually causes the others. A misspelled plugin is also a missing one, for example. */
export function corefileMistake(setup: DnsSetup): Finding | undefined {
  const rules = [unknownPlugin, forwardsToItself, resolvesThroughItself, withoutClusterDomain, withoutProbePlugin]
  const mistakes = rules.flatMap((rule) => rule(setup) ?? [])
  const mistake = mistakes.find(({ isLatent }) => !isLatent) ?? mistakes[0]
  return mistake && { ...mistake, about: affectedBy(setup.addon) }
}

const placeOf = ({ configMap }: Corefile): string => `the Corefile in ${subjectText(configMap)}`

function unknownPlugin({ addon, corefile }: DnsSetup): Mistake | undefined {
  const known = isQuorateImage(addon) ? implementedPlugins : knownPlugins
  const directive = corefile.blocks.flatMap(({ directives }) => directives).find(({ name }) => !known.includes(name))
  if (!directive) return undefined
  const { name, line, block } = directive
  // CoreDNS 1.5 replaced the proxy plugin with forward.
  const meant = name === 'proxy' ? 'forward' : known.find((each) => isMisspelled(each, name))
  const fixed = withLine(corefile, line, (old) => (meant ? old.replace(name, meant) : `# ${old}`))
  return {
    cause: `line ${line} of ${placeOf(corefile)} names the unknown plugin "${name}"`,
    evidence: [oldPodsNote],
    remedy: meant ? `Replace it with "${meant}".` : 'Remove the plugin, or use an image that includes it.',
    commands: meant || !block ? rewriteCommands(addon, corefile, fixed) : [editCommand(corefile.configMap)],
    // A custom build of CoreDNS can have additional plugins.
    ...(meant || isQuorateImage(addon) ? {} : { isLatent: true }),
  }
}

function forwardsToItself({ addon, corefile, serviceIps }: DnsSetup): Mistake | undefined {
  for (const { keys, directives } of corefile.blocks) {
    const root = keys.find(({ zone }) => zone === '.')
    const forward = directives.find(({ name, args }) => name === 'forward' && args[0] === '.')
    // With `bind`, another server can listen on the loopback address.
    if (!root || !forward || directives.some(({ name }) => name === 'bind')) continue
    const isSelf = (target: string) => {
      const [, host = '', port = '53'] = /^(?:dns:\/\/)?\[?(::1|[\d.]+)\]?(?::(\d+))?$/.exec(target) ?? []
      return /^(127\.|::1$|0\.0\.0\.0$)/.test(host) ? Number(port) === root.port : serviceIps.includes(host) && port === '53'
    }
    const targets = forward.args.slice(1)
    if (!targets.some(isSelf)) continue
    const kept = targets.filter((target) => !isSelf(target)).join(' ') || '/etc/resolv.conf'
    const fixed = withLine(corefile, forward.line, (old) => old.replace(/forward\s[^{}]*?(?=\s*([{}]|$))/, `forward . ${kept}`))
    return {
      cause: `line ${forward.line} of ${placeOf(corefile)} creates a forwarding loop: it forwards to ${targets.find(isSelf)}, which is CoreDNS itself`,
      evidence: [`forward ${forward.args.join(' ')}`],
      remedy: `Forward to ${kept} instead.`,
      commands: rewriteCommands(addon, corefile, fixed),
    }
  }
  return undefined
}

function resolvesThroughItself({ addon, corefile, serviceIps }: DnsSetup): Mistake | undefined {
  const { dnsPolicy = 'ClusterFirst', hostNetwork } = addon.spec
  const usesClusterDns = dnsPolicy === (hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst')
  if (!usesClusterDns || serviceIps.length === 0 || !forwardsToResolvConf(corefile)) return undefined
  return {
    cause: `dnsPolicy ${dnsPolicy} of ${subjectText(addon.subject)} creates a forwarding loop: CoreDNS forwards to the cluster DNS, which is itself`,
    evidence: [`${placeOf(corefile)} forwards to /etc/resolv.conf`],
    remedy: "Set dnsPolicy to Default, so that CoreDNS uses the node's DNS servers.",
    commands: [patchPodsCommand(addon, { dnsPolicy: 'Default' })],
  }
}

function withoutClusterDomain({ addon, corefile, domain: known, serviceIps }: DnsSetup): Mistake | undefined {
  if (serviceIps.length === 0) return undefined
  const domain = known ?? 'cluster.local'
  const zonesOf = (args: readonly string[], keys: readonly { readonly zone: string }[]) =>
    (args.length > 0 ? args : keys.map(({ zone }) => zone)).map((zone) => zone.toLowerCase().replace(/\.$/, ''))
  const plugins = corefile.blocks.flatMap(({ keys, directives }) =>
    directives.filter(({ name }) => name === 'kubernetes').map(({ line, args }) => ({ line, args, zones: zonesOf(args, keys) })),
  )
  const [plugin] = plugins
  if (!plugin) return corefile.hasImports ? undefined : withoutKubernetes(addon, corefile, domain)
  const zone = plugin.zones.find((each) => !each.endsWith('.arpa'))
  // A rewrite rule can map the cluster domain to the zone.
  const isMapped = directivesNamed(corefile, 'rewrite').some(({ args }) => args[1] === 'suffix' || args[1] === 'substring')
  if (!zone || isMapped || plugins.some(({ zones }) => zones.includes(domain)) || (!known && !isMisspelled(zone, domain))) return undefined
  const fixed = plugin.args.length > 0 ? withLine(corefile, plugin.line, (old) => old.replace(zone, domain)) : undefined
  return {
    cause: `the kubernetes plugin in ${placeOf(corefile)} serves ${zone}, but the cluster domain is ${domain}`,
    evidence: [`pods look up Services under svc.${domain}`],
    remedy: `Change the zone to ${domain}.`,
    commands: fixed ? rewriteCommands(addon, corefile, fixed) : [editCommand(corefile.configMap)],
  }
}

function withoutKubernetes(addon: Addon, corefile: Corefile, domain: string): Mistake {
  const plugin = `kubernetes ${domain} in-addr.arpa ip6.arpa {\n       pods insecure\n       fallthrough in-addr.arpa ip6.arpa\n    }`
  return {
    cause: `${placeOf(corefile)} lacks the kubernetes plugin, so the names of Services do not resolve`,
    evidence: [`its plugins are ${corefile.blocks.flatMap(({ directives }) => directives.map(({ name }) => name)).join(', ') || '(none)'}`],
    remedy: `Add the kubernetes plugin for ${domain}.`,
    commands: addPluginCommands(addon, corefile, plugin),
  }
}

function withoutProbePlugin({ addon, corefile }: DnsSetup): Mistake | undefined {
  const paths = [addon.container.readinessProbe, addon.container.livenessProbe].map((probe) => probe?.httpGet?.path)
  const plugin = ['ready', 'health'].find((name) => paths.includes(`/${name}`) && directivesNamed(corefile, name).length === 0)
  if (!plugin || corefile.hasImports) return undefined
  return {
    cause: `${placeOf(corefile)} lacks the ${plugin} plugin, so the probe of /${plugin} fails`,
    evidence: [`${subjectText(addon.subject)} probes GET /${plugin}`],
    remedy: `Add the ${plugin} plugin.`,
    commands: addPluginCommands(addon, corefile, plugin),
  }
}

function addPluginCommands(addon: Addon, corefile: Corefile, plugin: string): readonly string[] {
  const root = corefile.blocks.find(({ keys }) => keys.some(({ zone }) => zone === '.'))
  const withPlugin = (line: string) => line.replace('{', `{\n    ${plugin}${/\{\s*\S/.test(line) ? '\n   ' : ''}`)
  const fixed = root && withLine(corefile, root.line, withPlugin)
  return fixed ? rewriteCommands(addon, corefile, fixed) : [editCommand(corefile.configMap)]
}
