/** Holds the state that the server owns. A section keeps its identity until it changes, so only its readers render again. */
import { useEffect, useState, useSyncExternalStore } from 'react'
import type { NodeView, Overview, Update } from '../../model.js'
import { request } from './requests.js'

/** "lost" means that the `quorate dashboard` command has stopped or cannot be reached. */
export type Link = 'connecting' | 'open' | 'lost'

const pollMs = { open: 200, lost: 1_000 }

let overview: Overview | undefined
let nodes: ReadonlyMap<string, NodeView> = new Map()
let link: Link = 'connecting'
/** The server's clock can differ from the browser's if the page is opened through an SSH tunnel. */
let clockOffsetMs = 0
const listeners = new Set<() => void>()

/** It polls, because a stream would keep one of the six connections that all tabs of a browser share. */
export async function followUpdates(version = 0): Promise<void> {
  const update = await request<Update>('GET', 'updates', { since: String(version) }).catch(() => undefined)
  if (update) apply(update)
  const state = update ? 'open' : 'lost'
  setLink(state)
  setTimeout(() => void followUpdates(update?.version ?? version), pollMs[state])
}

function apply(update: Update): void {
  if (update.isFirst) clockOffsetMs = update.nowMs - Date.now()
  overview = { ...overview, ...update.overview } as Overview
  if (!update.isFirst && update.nodes.length + update.removedNodes.length === 0) return
  const changed = new Map(update.isFirst ? [] : nodes)
  for (const node of update.nodes) changed.set(node.name, node)
  for (const name of update.removedNodes) changed.delete(name)
  nodes = changed
}

function setLink(state: Link): void {
  link = state
  for (const listener of listeners) listener()
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

export function useLink(): Link {
  return useSyncExternalStore(subscribe, () => link)
}

export function useHasData(): boolean {
  return useSyncExternalStore(subscribe, () => overview !== undefined)
}

/** Call it only in components that are rendered after the first update. */
export function useSection<Name extends keyof Overview>(name: Name): Overview[Name] {
  return useSyncExternalStore(subscribe, () => (overview as Overview)[name])
}

export function useNodes(): ReadonlyMap<string, NodeView> {
  return useSyncExternalStore(subscribe, () => nodes)
}

/** Returns whether the data from the API is out of date. */
export function useIsStale(): boolean {
  return useSyncExternalStore(subscribe, () => link === 'lost' || overview?.api.state === 'down')
}

/** Returns the server's time, and renders the component again at an interval. Time stands still once the server is lost. */
export function useNow(everyMs: number): number {
  const [nowMs, setNowMs] = useState(() => Date.now() + clockOffsetMs)
  useEffect(() => {
    const timer = setInterval(() => link === 'open' && setNowMs(Date.now() + clockOffsetMs), everyMs)
    return () => clearInterval(timer)
  }, [everyMs])
  return nowMs
}
