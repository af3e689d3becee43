import type { Taint } from '../../api/types/core-v1.js'

/**
 * Declares the types and defaults of configuration fields. Parsing, validation and the TypeScript type derive from them. Durations are
 * parsed to milliseconds.
 */
export type Field =
  | { readonly kind: 'text'; readonly default: string; readonly oneOf?: readonly string[] }
  | { readonly kind: 'bool'; readonly default: boolean }
  /** With `zero`, an explicit 0 is not replaced by the default. */
  | { readonly kind: 'number'; readonly default: number; readonly zero?: boolean }
  | { readonly kind: 'duration'; readonly default: string }
  | { readonly kind: 'texts'; readonly default: readonly string[] }
  | { readonly kind: 'map'; readonly default: Readonly<Record<string, string>> }
  | { readonly kind: 'any'; readonly default: unknown }
  | { readonly kind: 'group'; readonly fields: Readonly<Record<string, Field>> }

export const text = (standard = '', ...oneOf: string[]) =>
  ({ kind: 'text', default: standard, ...(oneOf.length > 0 ? { oneOf } : {}) }) as const
export const bool = (standard = false) => ({ kind: 'bool', default: standard }) as const
export const number = (standard = 0) => ({ kind: 'number', default: standard }) as const
export const numberOrZero = (standard: number) => ({ kind: 'number', default: standard, zero: true }) as const
export const duration = (standard = '0s') => ({ kind: 'duration', default: standard }) as const
export const texts = (...standard: string[]) => ({ kind: 'texts', default: standard }) as const
export const map = (standard: Readonly<Record<string, string>> = {}) => ({ kind: 'map', default: standard }) as const
/** Declares a field that is passed through unchecked, such as a list of objects. */
export const any = <T>(standard: T) => ({ kind: 'any', default: standard }) as { readonly kind: 'any'; readonly default: T }
export const group = <F extends Readonly<Record<string, Field>>>(fields: F) => ({ kind: 'group', fields }) as const

export type Values<F extends Readonly<Record<string, Field>>> = { readonly [K in keyof F]: Value<F[K]> }

type Value<F extends Field> = F extends { readonly kind: 'group'; readonly fields: infer G extends Readonly<Record<string, Field>> }
  ? Values<G>
  : F extends { readonly kind: 'text' }
    ? string
    : F extends { readonly kind: 'bool' }
      ? boolean
      : F extends { readonly kind: 'number' | 'duration' }
        ? number
        : F extends { readonly kind: 'texts' }
          ? readonly string[]
          : F extends { readonly kind: 'map' }
            ? Readonly<Record<string, string>>
            : F extends { readonly kind: 'any'; readonly default: infer T }
              ? T
              : never

export interface PriorityGracePeriod {
  readonly priority: number
  readonly shutdownGracePeriodSeconds: number
}

export type Taints = readonly Taint[]
