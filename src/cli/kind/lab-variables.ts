/** Reads the variables with which an unchanged script for kind gets the options of a lab. */
import { QuorateError } from '../../base/errors.js'
import { parseBool } from '../../base/parse-bool.js'
import { requestedRelease } from '../../local/upstream/choice.js'
import type { ToleratedField } from '../local/ignored-warning.js'
import type { UpFlags } from '../local/up-flags.js'

export type LabFlags = Pick<UpFlags, 'controlPlane' | 'allowKernelModules'>

/** A variable is often set for a whole shell or job, so it yields to a runtime or distribution that excludes it. */
export function labFlagsOf(flags: Partial<UpFlags>, env: NodeJS.ProcessEnv, warn: (fields: readonly ToleratedField[]) => void): LabFlags {
  const applies = (variable: string, obstacle: string | undefined): boolean => {
    if (obstacle) warn([{ field: variable, reason: `it does not apply to ${obstacle}`, impact: { chosenWith: obstacle } }])
    return obstacle === undefined
  }
  const otherRuntime = flags.runtime && flags.runtime !== 'hosts' ? `--runtime ${flags.runtime}` : undefined
  const upstream = requestedRelease(flags, env) && 'the upstream distribution'
  const namespaces = (flags.driver ?? env.QUORATE_DRIVER) === 'namespaces' ? '--driver namespaces' : undefined
  const isCompact = wantsCompact(env) && applies('QUORATE_KIND_CONTROL_PLANE', otherRuntime ?? upstream)
  const allowsModules = wantsKernelModules(env) && applies('QUORATE_KIND_ALLOW_KERNEL_MODULES', otherRuntime ?? namespaces)
  return { ...(isCompact ? { controlPlane: 'compact' } : {}), ...(allowsModules ? { allowKernelModules: true } : {}) }
}

/** Returns whether the nodes should be those of a lab, even if they cannot be compact. */
export function asksForLab(env: NodeJS.ProcessEnv): boolean {
  return Boolean(env.QUORATE_KIND_CONTROL_PLANE) || wantsKernelModules(env)
}

function wantsCompact({ QUORATE_KIND_CONTROL_PLANE: value }: NodeJS.ProcessEnv): boolean {
  if (value && value !== 'compact' && value !== 'pods') throw invalid('QUORATE_KIND_CONTROL_PLANE', value, 'compact or pods')
  return value === 'compact'
}

function wantsKernelModules({ QUORATE_KIND_ALLOW_KERNEL_MODULES: value }: NodeJS.ProcessEnv): boolean {
  if (!value) return false
  const isAllowed = parseBool(value)
  if (isAllowed === undefined) throw invalid('QUORATE_KIND_ALLOW_KERNEL_MODULES', value, 'true or false')
  return isAllowed
}

function invalid(variable: string, value: string, choices: string): QuorateError {
  return new QuorateError('BadUsage', `${variable} has the unknown value ${JSON.stringify(value)}`, {
    remedy: `Unset it, or set it to ${choices}.`,
  })
}
