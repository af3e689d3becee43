/** The parts of advice that depend on where a program runs. */
import { sh } from '../../../base/shell-word.js'
import type { Circumstances, Explanation } from './failure-kind.js'

export const isComponent = ({ writer }: Circumstances): boolean => writer === 'component'

/** Returns a sentence about a pod's settings. `step` starts in lowercase. It gets a condition unless the program is known to run in a pod. */
export function inPod({ writer, pod }: Circumstances, step: string): string {
  const isInPod = pod !== undefined || writer === 'application'
  return isInPod ? step.charAt(0).toUpperCase() + step.slice(1) : `If it runs in a pod, ${step}`
}

/** Returns a noun with the name that an error has for it, such as "the port 80" or "a port". */
export const theNamed = (noun: string, name: string | number | undefined): string => (name ? `the ${noun} ${name}` : `a ${noun}`)

export const namespaceOf = ({ pod }: Circumstances): string => pod?.namespace || 'NAMESPACE'

/** Returns whether a command lacks a name, so that it cannot run as pasted. */
export const hasPlaceholder = (command: string): boolean => /\b(?:POD|NAME|NAMESPACE)\b/.test(command)

/** Returns a command such as `kubectl describe pod web -n shop`. */
export const onPod = (verb: string, circumstances: Circumstances): string =>
  sh`kubectl ${verb.split(' ')} ${circumstances.pod?.name ?? 'POD'} -n ${namespaceOf(circumstances)}`

/** Returns the command that prints fields of the pod's spec, such as "securityContext" or "containers[*].image". */
export function podFields(circumstances: Circumstances, ...fields: readonly string[]): string {
  const template = `jsonpath=${fields.map((field) => `{.spec.${field}}`).join(' ')}`
  return onPod('get pod', circumstances) + sh` -o ${template}`
}

export const showSecurityContext = (circumstances: Circumstances): string =>
  podFields(circumstances, 'securityContext', 'containers[*].securityContext')

export const showMounts = (circumstances: Circumstances): string => podFields(circumstances, 'containers[*].volumeMounts', 'volumes')

export const showCommand = (circumstances: Circumstances): string =>
  podFields(circumstances, 'containers[*].image', 'containers[*].command', 'containers[*].args')

export const describePod = (circumstances: Circumstances): string => onPod('describe pod', circumstances)

/** Returns the command that runs `script` in the container, or on the host for a component. Build `script` with `sh`. */
export function whereItRuns(circumstances: Circumstances, script: string): string {
  if (isComponent(circumstances)) return script
  const container = circumstances.pod?.container
  return `${onPod('exec', circumstances)}${container ? sh` -c ${container}` : ''} -- ${script}`
}

/** Returns an explanation whose fix is in the volumes of a pod, which a component on a host does not have. */
export function inMounts(error: Circumstances, cause: string, step: string): Explanation | undefined {
  return isComponent(error) ? undefined : { cause, remedy: inPod(error, step), commands: [showMounts(error)] }
}
