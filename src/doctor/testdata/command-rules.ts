/** The rules for suggested commands. The test helpers apply them to the findings of every scenario. */
import { expect } from 'vitest'
import { builtinResources } from '../../api/registry.js'
import type { Finding } from '../check.js'
import { aimedAt } from '../kubectl.js'

const callOnObject =
  /kubectl (?:describe|edit|patch|delete|annotate|label|taint|expose|scale|get|(?:set|rollout|apply) [a-z][\w-]*)(?: --\S+)* (\w\S*) \w[^|&]*/g
/** A controller replaces a deleted pod, so only a forced deletion of one counts. */
const destructive = /kubectl (?:delete (?!pod )|drain |taint |.* --force(?!-)|patch .*(?:finalizers|failurePolicy))/
const objectBackup = /^kubectl get [^|&]* -o yaml > "\$\(mktemp \S+\)" && /
const overwritesFile = /\bsed -i|\brm\b|\btar .* -xf| -out |config set-cluster| > \/(?:etc\/(?!modules-load)|var\/)/

/** Returns the rules that a list of commands breaks. */
export function brokenRules(commands: readonly string[]): readonly string[] {
  return commands.flatMap((aimed, at) => {
    const command = aimed.replace(/ --(?:kubeconfig|context|kube-context)=(?:'[^']*'|\S+)/g, '')
    const unquoted = aimedAt({ context: 'prod' }, command).replace(/'[^']*'/g, '')
    const rules = {
      'name the API group and the namespace': [...command.matchAll(callOnObject)].every(([call, type = '']) => isFullyNamed(call, type)),
      'apply a manifest in a named namespace': !/kubectl (?:apply|replace) (?![^|&]*-n )/.test(command),
      'select the diagnosed cluster': !/(?:^|[ (])(?:kubectl|helm) (?!--(?:kube|context)|config |patch --local )/.test(unquoted),
      'start with a safe step': at > 0 || !destructive.test(command),
      'save an object before destroying it': !destructive.test(command) || objectBackup.test(command),
      'save a file before overwriting it': !overwritesFile.test(command) || command.includes('.before-fix.'),
    }
    return Object.entries(rules).flatMap(([rule, holds]) => (holds ? [] : [`${rule}: ${aimed}`]))
  })
}

function isFullyNamed(call: string, type: string): boolean {
  const [name = '', ...groupParts] = type.split('.')
  const builtin = builtinResources().find(
    ({ group, kind, resource, shortNames }) => group === groupParts.join('.') && [kind.toLowerCase(), resource, ...shortNames].includes(name),
  )
  return builtin ? !builtin.namespaced || call.includes(' -n ') : groupParts.length > 0
}

export function expectCommandRules(findings: readonly Finding[]): void {
  expect(findings.flatMap(({ commands = [], rollback = [], retry = [] }) => [commands, rollback, retry].flatMap(brokenRules))).toEqual([])
}
