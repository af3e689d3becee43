/** Passes the V8 settings of bin/v8-profiles.js, or the switch that turns them off, to the processes that Quorate starts. */
import { isTuningOff, type ProfileName, profiles, toFlags, tuningVariable } from '../../bin/v8-profiles.js'

export type { ProfileName }

/** Returns the flags with which Node.js starts a process that has these profiles. */
export function v8Flags(...names: readonly ProfileName[]): string[] {
  return isTuningOff() ? [] : names.flatMap((name) => toFlags(profiles[name].start))
}

/** Returns the switch, if tuning is off, for a process that does not inherit this one's environment. */
export function tuningEnvironment(): Record<string, string> {
  return isTuningOff() ? { [tuningVariable]: 'off' } : {}
}

/** Returns the variables that configure V8 in a service on a host, whose command line has no flags for Node.js. */
export function serviceV8Environment(profile: ProfileName = 'service'): Record<string, string> {
  return isTuningOff() ? tuningEnvironment() : { NODE_OPTIONS: v8Flags(profile).join(' ') }
}
