import type { Clock } from '../../base/clock.js'
import { Engine } from '../engine/engine.js'
import { MemoryBackend } from './memory-backend.js'

/** Opens an in-memory store, for clusters that run inside a test. */
export function openMemoryStore({ clock, quotaBytes }: { clock: Clock; quotaBytes?: number }): Engine {
  return new Engine(new MemoryBackend(), clock, { quotaBytes })
}
