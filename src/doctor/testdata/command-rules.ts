/** The rules for suggested commands. The test helpers apply them to the findings of every scenario. */
import { expect } from 'vitest'
import { builtinResources } from '../../api/registry.js'
import type { Finding } from '../findings/check.js'
import type { Cause } from '../verdict/diagnose.js'
import { aimedAt, type Command, commandText } from '../objects/kubectl.js'
import { remedyLine } from '../verdict/remedy-line.js'

const callOnObject =
  /kubectl (?:describe|edit|patch|delete|annotate|label|taint|expose|scale|get|(?:set|rollout|apply) [a-z][\w-]*)(?: --\S+)* (\w\S*) \w[^|&]*/g
/** A controller replaces a deleted pod, so only a forced deletion of one counts. */
const destructive = /kubectl (?:delete (?!pod )|drain |taint |.* --force(?!-)|patch .*(?:finalizers|failurePolicy))/
const objectBackup = /^kubectl get [^|&]* -o yaml > "\$\(mktemp \S+\)" && /
const overwritesFile = /\bsed -i|\brm\b|\btar .* -xf| -out |config set-cluster| > \/(?:etc\/(?!modules-load)|var\/)/
const changesEtcd = /\betcd(?:ctl .*)? (?:member (?:remove|update)|compact|rejoin|snapshot restore)\b|quorate etcd defrag/
/** Each change to the state of a host, with the program that saves that state. */
const stateBackups: readonly (readonly [change: RegExp, save: string])[] = [
  [changesEtcd, 'snapshot save'],
  [/\biptables -[DFX]\b/, 'iptables-save'],
  [/\bnft (?:delete|flush) /, 'nft list ruleset'],
  [/\bip route (?:del|flush|replace) /, 'ip route show'],
  [/ certs renew /, 'tar'],
]

/** Returns the rules that a list of commands breaks. `remedy` is the line that the report prints for them. */
export function brokenRules(commands: readonly Command[], remedy: string = remedyLine({ remedy: '', commands }, {})): readonly string[] {
  const [, chained = ''] = withoutTarget(remedy).split('Run: ')
  return commands.map(commandText).flatMap((aimed, at) => {
    const command = withoutTarget(aimed)
    const unquoted = aimedAt({ context: 'prod' }, command).replace(/'[^']*'/g, '')
    const rules = {
      'name the API group and the namespace': [...command.matchAll(callOnObject)].every(([call, type = '']) => isFullyNamed(call, type)),
      'apply a manifest in a named namespace': !/kubectl (?:apply|replace) (?![^|&]*-n )/.test(command),
      'select the diagnosed cluster': !/(?:^|[ (])(?:kubectl|helm) (?!--(?:kube|context)|config |patch --local )/.test(unquoted),
      'start with a safe step': at > 0 || !destructive.test(command),
      'save an object before destroying it': !destructive.test(command) || objectBackup.test(command),
      'save a file before overwriting it': !overwritesFile.test(command) || command.includes('.before-fix.'),
      'save etcd, rules, routes and certificates before changing them': stateBackups.every(
        ([change, save]) => !change.test(command) || new RegExp(`${save} [^&]*"\\$\\(mktemp [^&|;]* && .*(?:${change.source})`).test(command),
      ),
      'test a list item before patching it by index': guardsIndexes(command),
      'print no file of a ConfigMap': !/kubectl patch configmap .*"data":\{"[^"]*":"[^']*\\n/.test(command),
      'keep a last resort apart in the remedy': !(destructive.test(command) || (at === 1 && command.includes('member remove'))) || !chained.includes(command),
    }
    return Object.entries(rules).flatMap(([rule, holds]) => (holds ? [] : [`${rule}: ${aimed}`]))
  })
}

const withoutTarget = (command: string): string => command.replace(/ --(?:kubeconfig|context|kube-context)=(?:'[^']*'|\S+)/g, '')

/** Returns whether each operation on a list item follows a test of that item, of a part of it, or of a value that contains it. */
function guardsIndexes(command: string): boolean {
  const operations = [...command.matchAll(/"op":"(\w+)","path":"([^"]*)"/g)].map(([, op, path]) => ({ op, path: `${path}/` }))
  return operations.every(({ op, path }, at) => {
    const item = /^.*\/\d+\//.exec(path)?.[0]
    if (op === 'test' || !item) return true
    return operations.slice(0, at).some((test) => test.op === 'test' && (test.path.startsWith(item) || item.startsWith(test.path)))
  })
}

function isFullyNamed(call: string, type: string): boolean {
  const [name = '', ...groupParts] = type.split('.')
  const builtin = builtinResources().find(
    ({ group, kind, resource, shortNames }) => group === groupParts.join('.') && [kind.toLowerCase(), resource, ...shortNames].includes(name),
  )
  return builtin ? !builtin.namespaced || call.includes(' -n ') : groupParts.length > 0
}

export function expectCommandRules(findings: readonly (Finding | Cause)[]): void {
  const broken = findings.flatMap((finding) => {
    const { commands = [], rollback = [], retry = [] } = finding
    // The commands of a cause are plain text, so only its remedy shows the last resort.
    return [...brokenRules(commands, 'advice' in finding ? finding.remedy : undefined), ...brokenRules(rollback), ...brokenRules(retry)]
  })
  expect(broken).toEqual([])
}
