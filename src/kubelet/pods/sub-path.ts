/** Expands the `subPathExpr` of a volume mount, with the same errors for real and simulated containers. */
import type { Container, EnvVar, Pod } from '../../api/types/core-v1.js'
import { expand } from '../environment/expansion.js'
import { fieldValue } from '../environment/field-ref.js'
import { RuntimeError } from '../runtime.js'

type ValueOf = (name: string) => string | undefined

/** Returns the keys of a ConfigMap or Secret, or undefined if they are unknown. */
export type KeysOf = (kind: 'configmap' | 'secret', name: string) => readonly string[] | undefined

/** Stands for a value that only a real node has. */
const someValue = 'value'
/** Matches every name that a Service can add to the environment. */
const serviceVariable = /_SERVICE_HOST$|_PORT(?:_|$)/

/** Throws a RuntimeError if a variable is unset or empty, or if the path leaves the volume. */
export function expandSubPath(expression: string, valueOf: ValueOf): string {
  const missing = new Set<string>()
  const path = expand(expression, (name) => {
    const value = valueOf(name)
    if (!value) missing.add(name)
    return value
  })
  if (missing.size > 0) throw configError(`missing value for ${[...missing].toSorted().join(', ')}`)
  if (path.startsWith('/')) throw configError(`error SubPath \`${path}\` must not be an absolute path`)
  if (path.split('/').includes('..')) throw configError(`unable to provision SubPath \`${path}\`: must not contain '..'`)
  return path
}

export function hasSubPathExpr({ volumeMounts }: Container): boolean {
  return volumeMounts?.some(({ subPathExpr }) => subPathExpr) ?? false
}

/** Throws the error that a real node is certain to report. A variable counts as set if an unknown source could set it. */
export function checkSubPaths(pod: Pod, container: Container, keysOf: KeysOf = () => undefined): void {
  if (!hasSubPathExpr(container)) return
  const own = new Map<string, string>()
  const valueOf: ValueOf = (name) => own.get(name) ?? (mayInherit(container, name, keysOf) ? someValue : undefined)
  for (const variable of container.env ?? []) {
    const value = variable.value ? expand(variable.value, valueOf) : referencedValue(pod, variable, keysOf)
    if (value !== undefined) own.set(variable.name, value)
  }
  for (const { subPathExpr } of container.volumeMounts ?? []) if (subPathExpr) expandSubPath(subPathExpr, valueOf)
}

function mayInherit({ envFrom = [] }: Container, name: string, keysOf: KeysOf): boolean {
  if (serviceVariable.test(name)) return true
  return envFrom.some(({ prefix = '', configMapRef, secretRef }) => {
    const keys = configMapRef ? keysOf('configmap', configMapRef.name ?? '') : keysOf('secret', secretRef?.name ?? '')
    return name.startsWith(prefix) && (keys?.includes(name.slice(prefix.length)) ?? true)
  })
}

function referencedValue(pod: Pod, { valueFrom }: EnvVar, keysOf: KeysOf): string | undefined {
  if (!valueFrom) return ''
  const { fieldRef, configMapKeyRef, secretKeyRef } = valueFrom
  if (fieldRef?.fieldPath.startsWith('metadata.')) return fieldValue(pod, fieldRef.fieldPath, { podIps: [], hostIps: [] })
  const selector = configMapKeyRef ?? secretKeyRef
  if (!selector) return someValue
  const keys = keysOf(configMapKeyRef ? 'configmap' : 'secret', selector.name ?? '')
  return !keys || keys.includes(selector.key) ? someValue : undefined
}

function configError(message: string): RuntimeError {
  return new RuntimeError('CreateContainerConfigError', message)
}
