// The types of v8-profiles.js, which is JavaScript because the launcher runs without a build.
export type Settings = Readonly<Record<string, string | number>>
export type ProfileName =
  | 'common'
  | 'small'
  | 'store'
  | 'elastic'
  | 'container'
  | 'service'
  | 'compactNode'
  | 'kubelet'
  | 'starting'
  | 'streaming'

export const tuningVariable: string
export const profiles: Readonly<Record<ProfileName, Partial<Record<'start' | 'running' | 'firstSeconds' | 'largeHeap', Settings>>>>
export const defaults: Settings
export function isTuningOff(): boolean
export function toFlags(settings?: Settings): string[]
