/** Rules for flags that stop a component from starting. Flags change between releases, so all apply only to a failing component. */
import { gitVersion } from '../../../../api/version.js'
import { matchOf } from '../../../errors/components/messages.js'
import apiServerFlags from '../../../../component-base/flags/data/kube-apiserver.json' with { type: 'json' }
import controllerManagerFlags from '../../../../component-base/flags/data/kube-controller-manager.json' with { type: 'json' }
import schedulerFlags from '../../../../component-base/flags/data/kube-scheduler.json' with { type: 'json' }
import { type FlagDefinition, parseFlags } from '../../../../component-base/flags/flags.js'
import { apiServerOwnFlags, controllerManagerOwnFlags, permissiveConfigFlag } from '../../../../component-base/flags/own-flags.js'
import { errorLine } from '../../../logs/log-lines.js'
import { unlessInvalid } from '../../../objects/parsing.js'
import { nearestWord } from '../../../objects/typos.js'
import { replaceText } from '../edits.js'
import { expectedFlag, isNodeSpecific } from '../expected.js'
import { listFlag, pathOnHost } from '../instances.js'
import type { ComponentName } from '../manifests.js'
import { type Problem, type Rule, type Site, wrongFlag } from './rule.js'

const definitions: Readonly<Record<ComponentName, readonly FlagDefinition[]>> = {
  'kube-apiserver': [...apiServerFlags, ...apiServerOwnFlags],
  'kube-controller-manager': [...controllerManagerFlags, ...controllerManagerOwnFlags],
  'kube-scheduler': [...schedulerFlags, permissiveConfigFlag],
  etcd: [],
}

/** Returns the minor release in an image's tag or a version, such as "1.36". */
export const releaseOf = (text: string | undefined): string | undefined => /(?:^|:)v?(\d+\.\d+)\.\d+[^:/]*(?:@.*)?$/.exec(text ?? '')?.[1]

export const unknownFlag: Rule = (site) => {
  const { component, flags, log, manifest, text, defaults, peers } = site
  if (!site.isFailing) return undefined
  const known = definitions[component].flatMap(({ name, short }) => (short ? [name, short] : [name]))
  const hasTable = known.length > 0 && releaseOf(manifest?.container.image) === releaseOf(gitVersion)
  const logged = log.map((line) => matchOf('unknownFlag', line)?.flag).findLast((name) => name !== undefined && flags.has(name))
  const name = logged ?? (hasTable ? [...flags.keys()].find((each) => !known.includes(each)) : undefined)
  if (name === undefined) return undefined
  const candidates = [...known, ...defaults.flags.keys(), ...peers.flatMap((peer) => [...peer.flags.keys()])]
  const meant = nearestWord(
    name,
    candidates.filter((each) => !flags.has(each)),
  )
  const what = `sets the unknown flag --${name}`
  const mentions = [{ role: 'flag', text: name }] as const
  if (meant === undefined) return { ...wrongFlag(site, name, '', undefined), what, mentions, remedy: `Remove --${name}.` }
  const value = text.includes(`--${name}=`) ? `=${flags.get(name)}` : ''
  return { what, mentions, remedy: `Rename the flag to --${meant}.`, edits: [replaceText(text, `--${name}${value}`, `--${meant}${value}`)] }
}

export const invalidValue: Rule = (site) => {
  if (!site.isFailing) return undefined
  for (const definition of definitions[site.component]) {
    const { name, type } = definition
    const value = site.flags.get(name)
    if (value === undefined || value.includes('$(') || isValid(definition, value)) continue
    const withoutUnit = type.startsWith('int') ? /^\d+/.exec(value)?.[0] : undefined
    return wrongFlag(site, name, `which is not a valid ${type}`, expectedFlag(name, site.peers, site.defaults) ?? withoutUnit)
  }
  return undefined
}

function isValid(definition: FlagDefinition, value: string): boolean {
  const table = { component: '', definitions: [definition], implemented: new Set([definition.name]) }
  return unlessInvalid(() => parseFlags(table, [`--${definition.name}=${value}`])) !== undefined
}

const requiredFlags = /^(service-account-(issuer|key-file|signing-key-file)|tls-.*-file|kubeconfig|(peer-)?(cert|key|trusted-ca)-file)$/

export const missingFlag: Rule = (site) => {
  const { component, flags, defaults, peers, isFailing } = site
  const usesTls = component !== 'etcd' || flags.get('listen-client-urls')?.includes('https:')
  const usesEtcdTls = flags.get('etcd-servers')?.includes('https:')
  const isNeeded = (name: string) => {
    // Without it, the API server starts but rejects every client certificate.
    if (name === 'client-ca-file') return component === 'kube-apiserver' && flags.has('kubelet-client-certificate')
    if (!isFailing || flags.has('config') || flags.has('service-account-signing-endpoint')) return false
    return /^etcd-.*file$/.test(name) ? usesEtcdTls : usesTls && requiredFlags.test(name)
  }
  const name = [...defaults.flags.keys()].find((each) => !flags.has(each) && isNeeded(each))
  const expected = name && expectedFlag(name, peers, defaults)
  return name && expected ? wrongFlag(site, name, `which ${component} needs`, expected) : undefined
}

/** Returns the flags that have a value other than the expected one. */
function unusualFlags({ flags, peers, defaults }: Site): readonly string[] {
  return [...flags].filter(([name, value]) => !isNodeSpecific(name) && value !== expectedFlag(name, peers, defaults)).map(([name]) => name)
}

/** The mistake is in the file of such a flag. Removing the flag would turn off a feature such as auditing. */
const configurationFlag = /(^|-)(config|config-file|policy-file)$/

/** Covers every other value that a component rejects, because its last error then names the flag or quotes the value. */
export const rejectedFlag: Rule = (site) => {
  const error = errorLine(site.log)
  if (error === undefined) return undefined
  const words = new Set(error.split(/[\s"'`,=[\]()\\]+/).map((word) => word.replace(/^--|[.:;]$/g, '')))
  const problems = unusualFlags(site).flatMap((name): Problem[] => {
    const expected = expectedFlag(name, site.peers, site.defaults)
    const usual = expected?.split(',') ?? []
    const items = listFlag(site, name)
    const quoted = items.find(
      (item) =>
        !usual.includes(item) && /[A-Za-z].*[^\d]|\//.test(item) && !/^(true|false)$/.test(item) && words.has(item.replace(/=.*/, '')),
    )
    if (quoted === undefined && !(name.includes('-') ? words.has(name) : error.includes(`--${name}`))) return []
    const repaired = quoted && items.flatMap((item) => (item === quoted ? (nearestWord(item, usual) ?? []) : item)).join(',')
    const problem = { ...wrongFlag(site, name, `which ${site.component} rejects`, repaired || expected), reason: error, mayBeInFile: true }
    const file = expected === undefined && configurationFlag.test(name) ? pathOnHost(site, site.flags.get(name) ?? '') : undefined
    return [
      file ? { ...problem, remedy: `Correct ${site.view.shown(file)}. ${site.component} reads it at its next start.`, edits: [] } : problem,
    ]
  })
  return problems[0]
}

/** The last resort: a component that fails only on this host differs from the working instances in a single flag. */
export const onlyDifference: Rule = (site) => {
  const { component, peers, defaults } = site
  const working = peers.filter(({ host }) => host.components.some(({ name, isServing }) => name === component && isServing))
  const [first] = working
  if (!site.isFailing || !first) return undefined
  const missing = [...first.flags.keys()].filter((name) => !site.flags.has(name) && !isNodeSpecific(name))
  const [name, ...others] = [...unusualFlags({ ...site, peers: working }), ...missing]
  if (name === undefined || others.length > 0) return undefined
  const why = `unlike ${first.host.node}, where ${component} works`
  return { ...wrongFlag(site, name, why, expectedFlag(name, working, defaults)), isLikely: true, mayBeInFile: true }
}
