/** Builds the kubectl commands that findings suggest. testdata/command-rules.ts has the rules that every command must follow. */
import { pointerTo } from '../../api/patch/json-pointer.js'
import { builtinResources } from '../../api/registry.js'
import type { Pod } from '../../api/types/core-v1.js'
import { sh } from '../../base/shell-word.js'
import type { Subject } from './subject.js'

/** A line for a shell. A last resort is destructive, so the user must first read the output of the commands before it. */
export type Command = string | { readonly lastResort: string }

export const commandText = (command: Command): string => (typeof command === 'string' ? command : command.lastResort)

/** Returns a command such as `kubectl edit deployment.apps web -n shop`. `verb` is trusted text. */
export function kubectlOn(verb: string, { kind, name, namespace, group = builtinGroupOf(kind) }: Subject): string {
  const target = sh`${kind.toLowerCase() + (group ? `.${group}` : '')} ${name}`
  return ['kubectl', verb, target, ...(namespace ? [sh`-n ${namespace}`] : [])].join(' ')
}

export const editCommand = (object: Subject): string => kubectlOn('edit', object)

/** Returns the command that applies a strategic merge patch. */
export const patchCommand = (object: Subject, patch: object): string => kubectlOn('patch', object) + sh` -p ${JSON.stringify(patch)}`

/** Returns the command that prints the log of one container, or of all. */
export const logCommand = ({ metadata }: Pod, container?: { readonly name: string }): string =>
  sh`kubectl logs ${metadata.name} -n ${metadata.namespace} ` + (container ? sh`-c ${container.name}` : '--all-containers')

const builtinGroupOf = (kind: string): string => builtinResources().find((each) => each.kind === kind)?.group ?? ''

/** Leaves room for the suffix within the 255 bytes of a file name. */
const backupNameMax = 200

/** Returns a command that saves the object, and runs `command` only if that worked. mktemp creates a new file that only the user can read. */
export function withBackup(subject: Subject, command: string): string {
  const parts = ['backup', subject.kind.toLowerCase(), subject.namespace, subject.name].filter(Boolean)
  const file = parts
    .join('-')
    .replace(/[^\w.-]/g, '_')
    .slice(0, backupNameMax)
  return `${kubectlOn('get', subject)} -o yaml > "$(mktemp ${file}.yaml.XXXXXX)" && ${command}`
}

/** Returns a command that inspects the object, and then the destructive `command` with its backup. It defaults to a deletion. */
export function lastResort(subject: Subject, command: string = kubectlOn('delete', subject)): readonly Command[] {
  return [kubectlOn('describe', subject), { lastResort: withBackup(subject, command) }]
}

/** One operation of a JSON Patch (RFC 6902). */
export interface PatchOperation {
  readonly op: 'add' | 'remove' | 'replace' | 'test'
  readonly path: string
  readonly value?: unknown
}

/** Returns the operations that make a patch fail unless the value at `path` still has these fields. It skips undefined ones. */
export function guard(path: string, fields: object): readonly PatchOperation[] {
  return Object.entries(fields).flatMap(([key, value]) => (value === undefined ? [] : { op: 'test', path: path + pointerTo([key]), value }))
}

/** Returns the command that applies a JSON Patch to an object. A list index needs a `guard`, because the list can change meanwhile. */
export function jsonPatch(subject: Subject, ...operations: readonly PatchOperation[]): string {
  return `${kubectlOn('patch', subject)} --type=json -p ${sh`${JSON.stringify(operations)}`}`
}

/** The kubectl flags that select the cluster that the doctor examined. */
export interface KubectlTarget {
  readonly kubeconfig?: string | undefined
  readonly context?: string | undefined
}

/** Matches quoted text, so that it is skipped, or a call that needs a cluster and selects none. */
const quotedOrCall = /'[^']*'|"'"|(?<=^|[|&;(] ?)(kubectl|helm|quorate doctor) (?!--kubeconfig|--context|config |patch --local )/g

/** Returns the command with the target's flags in each call of kubectl, Helm or the doctor. A quoted script for another host stays as it is. */
export function aimedAt({ kubeconfig, context }: KubectlTarget, command: Command): string {
  const flagsOf = (program: string): string =>
    [
      kubeconfig && sh`--kubeconfig=${kubeconfig} `,
      context && (program === 'helm' ? sh`--kube-context=${context} ` : sh`--context=${context} `),
    ].join('')
  return commandText(command).replace(quotedOrCall, (match, program?: string) => (program ? match + flagsOf(program) : match))
}
