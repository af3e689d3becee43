import { type UseMutationResult, type UseQueryResult, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import type { ErrorBody } from '../../model.js'

type Query = Readonly<Record<string, string>>

async function request<T>(method: 'GET' | 'POST', path: string, query: Query, signal?: AbortSignal): Promise<T> {
  const response = await fetch(`api/${path}?${new URLSearchParams(query)}`, { method, signal }).catch(() => {
    throw new Error('Cannot reach the `quorate dashboard` command.')
  })
  if (response.ok) return (await response.json()) as T
  if (response.headers.get('content-type') !== 'application/json') throw new Error(await response.text())
  const { message, remedy = '' } = (await response.json()) as ErrorBody
  throw new Error(`${message.replace(/\.?$/, '.')} ${remedy}`.trim())
}

export function usePolled<T>(path: string, query: Query, everyMs: number): UseQueryResult<T> {
  return useQuery({ queryKey: [path, query], queryFn: ({ signal }) => request<T>('GET', path, query, signal), refetchInterval: everyMs })
}

export function useAction<T>(path: string): UseMutationResult<T, Error, Query> {
  return useMutation({ mutationFn: (query: Query) => request<T>('POST', path, query) })
}

export interface LongAction<T> {
  readonly state: UseQueryResult<T>
  readonly start: () => void
  readonly cancel: () => void
}

/** Returns an action that the user can cancel. It is also canceled when its component is removed. */
export function useLongAction<T>(path: string, query: Query): LongAction<T> {
  const client = useQueryClient()
  const queryKey = [path, query]
  const state = useQuery({ queryKey, queryFn: ({ signal }) => request<T>('POST', path, query, signal), enabled: false })
  return { state, start: () => void state.refetch(), cancel: () => void client.cancelQueries({ queryKey }) }
}
