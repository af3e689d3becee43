import { useMutation, useQuery } from '@tanstack/react-query'
import { useEffect } from 'react'
import type { ErrorBody } from '../../model.js'

type Query = Readonly<Record<string, string>>

export async function request<T>(method: 'GET' | 'POST', path: string, query: Query, signal?: AbortSignal): Promise<T> {
  const response = await fetch(`api/${path}?${new URLSearchParams(query)}`, { method, signal }).catch(() => {
    throw new Error('Cannot reach the `quorate dashboard` command.')
  })
  if (response.ok) return (await response.json()) as T
  if (response.headers.get('content-type') !== 'application/json') throw new Error(await response.text())
  throw new Error(((await response.json()) as ErrorBody).message)
}

export interface Polled<T> {
  /** The result of the last request that succeeded. */
  readonly data?: T | undefined
  /** The reason why the last request failed. */
  readonly error?: string
}

/** An error is returned as data, because the library clears its own errors during each new request, which makes them flicker. */
export function usePolled<T>(path: string, query: Query, everyMs: number): Polled<T> {
  const { data } = useQuery({
    queryKey: [path, query],
    queryFn: ({ signal, client, queryKey }): Promise<Polled<T>> =>
      request<T>('GET', path, query, signal).then(
        (result) => ({ data: result }),
        (error: Error) => ({ data: client.getQueryData<Polled<T>>(queryKey)?.data, error: error.message }),
      ),
    refetchInterval: everyMs,
  })
  return data ?? {}
}

export interface Action {
  /** Starts the action on the server. Its progress and its result arrive with the updates. */
  readonly start: (query: Query) => void
  /** The reason why the server has just rejected it. */
  readonly rejection: string | undefined
}

/** A rejection describes only the moment of its request, so it disappears. */
const rejectionShownMs = 8_000

export function useAction(path: string): Action {
  const { mutate, error, reset } = useMutation({ mutationFn: (query: Query) => request<null>('POST', path, query) })
  useEffect(() => {
    const timer = error ? setTimeout(reset, rejectionShownMs) : undefined
    return () => clearTimeout(timer)
  }, [error, reset])
  return { start: mutate, rejection: error?.message }
}
