/** The mistakes in a Corefile that parses. They are found before the pods reload it, and without their logs. */
import { implementedPlugins, knownPlugins } from '../../../../dns/plugins/registry.js'
import { editCommand } from '../../../objects/kubectl.js'
import { subjectText } from '../../../objects/subject.js'
import type { Mistake } from '../../../findings/conclusion.js'
import { isMisspelled } from '../nearest-workload.js'
import { type Addon, isQuorateImage } from './addons.js'
import { type Corefile, directivesNamed, forwardsToResolvConf } from './corefile.js'
import { fileText, oldPodsNote, rewriteCommands } from './mounted-file.js'
import { patchPodsCommand } from './repairs.js'

interface DnsSetup {
  readonly addon: Addon
  readonly corefile: Corefile
  /** The cluster domain that pods search, if it is known. */
  readonly domain: string | undefined
  /** The cluster IPs of the DNS Service. Empty if this workload is not the cluster's DNS server. */
  readonly serviceIps: readonly string[]
}

/** Returns the first mistake, because it usually causes the others. A misspelled plugin is also a missing one, for example. */
export function corefileMistake(setup: DnsSetup): Mistake | undefined {
  const rules = [unknownPlugin, forwardsToItself, resolvesThroughItself, withoutClusterDomain, withoutProbePlugin]
  const mistakes = rules.flatMap((rule) => rule(setup) ?? [])
  return mistakes.find(({ isLatent }) => !isLatent) ?? mistakes[0]
}

function unknownPlugin({ addon, corefile }: DnsSetup): Mistake | undefined {
  const known = isQuorateImage(addon) ? implementedPlugins : knownPlugins
  const directive = corefile.blocks.flatMap(({ directives }) => directives).find(({ name }) => !known.includes(name))
  if (!directive) return undefined
  const { name, line, block } = directive
  // CoreDNS 1.5 replaced the proxy plugin with forward.
  const meant = name === 'proxy' ? 'forward' : known.find((each) => isMisspelled(each, name))
  return {
    cause: `line ${line} of the ${fileText(corefile)} names the unknown plugin "${name}"`,
    mentions: [{ role: 'value', text: name }],
    evidence: [oldPodsNote],
    remedy: meant ? `Replace it with "${meant}".` : 'Remove the plugin, or use an image that includes it.',
    commands: lineEdit(addon, corefile, meant || !block ? line : undefined, (old) => (meant ? old.replace(name, meant) : `# ${old}`)),
    // Wait for a symptom, because a custom build of CoreDNS can have additional plugins.
    ...(meant || isQuorateImage(addon) ? {} : { isLatent: true }),
  }
}

function forwardsToItself({ addon, corefile, serviceIps }: DnsSetup): Mistake | undefined {
  for (const { keys, directives } of corefile.blocks) {
    const root = keys.find(({ zone }) => zone === '.')
    const forward = directives.find(({ name, args }) => name === 'forward' && args[0] === '.')
    // Skip a block with `bind`, which lets another server listen on the loopback address.
    if (!root || !forward || directives.some(({ name }) => name === 'bind')) continue
    const isSelf = (target: string) => {
      const [, host = '', port = '53'] = /^(?:dns:\/\/)?\[?(::1|[\d.]+)\]?(?::(\d+))?$/.exec(target) ?? []
      return /^(127\.|::1$|0\.0\.0\.0$)/.test(host) ? Number(port) === root.port : serviceIps.includes(host) && port === '53'
    }
    const targets = forward.args.slice(1)
    if (!targets.some(isSelf)) continue
    const kept = targets.filter((target) => !isSelf(target)).join(' ') || '/etc/resolv.conf'
    return {
      cause: `line ${forward.line} of the ${fileText(corefile)} creates a forwarding loop: it forwards to ${targets.find(isSelf)}, which is CoreDNS itself`,
      evidence: [`forward ${forward.args.join(' ')}`],
      remedy: `Forward to ${kept} instead.`,
      commands: lineEdit(addon, corefile, forward.line, (old) => old.replace(/forward\s[^{}]*?(?=\s*([{}]|$))/, `forward . ${kept}`)),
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
    evidence: [`the ${fileText(corefile)} forwards to /etc/resolv.conf`],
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
  const settings = ` ${domain} in-addr.arpa ip6.arpa {\n       pods insecure\n       fallthrough in-addr.arpa ip6.arpa\n    }`
  if (!plugin) return missingPlugin(addon, corefile, 'kubernetes', `the names of Services do not resolve in ${domain}`, settings)
  const zone = plugin.zones.find((each) => !each.endsWith('.arpa'))
  // A rewrite rule can map the cluster domain to the zone.
  const isMapped = directivesNamed(corefile, 'rewrite').some(({ args }) => args[1] === 'suffix' || args[1] === 'substring')
  if (!zone || isMapped || plugins.some(({ zones }) => zones.includes(domain)) || (!known && !isMisspelled(zone, domain))) return undefined
  return {
    cause: `the kubernetes plugin in the ${fileText(corefile)} serves ${zone}, but the cluster domain is ${domain}`,
    mentions: [{ role: 'value', text: zone }],
    evidence: [`pods look up Services under svc.${domain}`],
    remedy: `Change the zone to ${domain}.`,
    commands: lineEdit(addon, corefile, plugin.args.length > 0 ? plugin.line : undefined, (old) => old.replace(zone, domain)),
  }
}

function withoutProbePlugin({ addon, corefile }: DnsSetup): Mistake | undefined {
  const paths = [addon.container.readinessProbe, addon.container.livenessProbe].map((probe) => probe?.httpGet?.path)
  const plugin = ['ready', 'health'].find((name) => paths.includes(`/${name}`) && directivesNamed(corefile, name).length === 0)
  return plugin ? missingPlugin(addon, corefile, plugin, `the probe of /${plugin} fails`) : undefined
}

/** Returns undefined if an imported file may have the plugin. */
function missingPlugin(addon: Addon, corefile: Corefile, plugin: string, effect: string, settings = ''): Mistake | undefined {
  if (corefile.hasImports) return undefined
  const root = corefile.blocks.find(({ keys }) => keys.some(({ zone }) => zone === '.'))
  const withPlugin = (line: string) => line.replace('{', `{\n    ${plugin}${settings}${/\{\s*\S/.test(line) ? '\n   ' : ''}`)
  return {
    cause: `the ${fileText(corefile)} lacks the ${plugin} plugin, so ${effect}`,
    evidence: [`its plugins are ${corefile.blocks.flatMap(({ directives }) => directives.map(({ name }) => name)).join(', ') || '(none)'}`],
    remedy: `Add the ${plugin} plugin.`,
    commands: lineEdit(addon, corefile, root?.line, withPlugin),
  }
}

/** Returns the commands that change one line. Without a line, the command opens an editor. */
function lineEdit(addon: Addon, corefile: Corefile, line: number | undefined, change: (old: string) => string): readonly string[] {
  if (line === undefined) return [editCommand(corefile.configMap)]
  const lines = corefile.text.split('\n').map((old, at) => (at + 1 === line ? change(old) : old))
  return rewriteCommands(addon, corefile, lines.join('\n'))
}
