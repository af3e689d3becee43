/** Builds the kubectl commands that findings suggest. */
import { sh } from '../base/shell-word.js'
import type { Subject } from './subject.js'

/** Returns a command such as `kubectl edit service web -n shop`. `verb` is trusted text. */
export function kubectlOn(verb: string, { kind, name, namespace }: Subject): string {
  const target = sh`${kind.toLowerCase()} ${name}`
  return ['kubectl', verb, target, ...(namespace ? [sh`-n ${namespace}`] : [])].join(' ')
}

/** One operation of a JSON Patch (RFC 6902). */
export interface PatchOperation {
  readonly op: 'add' | 'remove' | 'replace'
  readonly path: string
  readonly value?: unknown
}

/** Returns the command that applies a JSON Patch to an object. */
export function jsonPatch(subject: Subject, ...operations: readonly PatchOperation[]): string {
  return `${kubectlOn('patch', subject)} --type=json -p ${sh`${JSON.stringify(operations)}`}`
}

/** The kubectl flags that select the cluster that the doctor examined. Both are absent for the current context. */
export interface KubectlTarget {
  readonly kubeconfig?: string | undefined
  readonly context?: string | undefined
}

/** Matches quoted text, so that it is skipped, or a call of kubectl or Helm that selects no cluster. */
const quotedOrCall = /'[^']*'|"'"|(?<=^|[|&;(] ?)(kubectl|helm) (?!--kubeconfig|--context)/g

/** Returns the command with the target's flags in each call of kubectl or Helm. A quoted script for another host stays as it is. */
export function aimedAt({ kubeconfig, context }: KubectlTarget, command: string): string {
  const flagsOf = (program: string): string =>
    [
      kubeconfig && sh`--kubeconfig=${kubeconfig} `,
      context && (program === 'helm' ? sh`--kube-context=${context} ` : sh`--context=${context} `),
    ].join('')
  return command.replace(quotedOrCall, (match, program?: string) => (program ? match + flagsOf(program) : match))
}
