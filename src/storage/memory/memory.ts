import type { Clock } from '../../base/clock.js'
import { Engine } from '../engine/engine.js'
import { MemoryBackend } from './memory-backend.js'

/** A store that lives as long as the process: for clusters inside a test. */
export function openMemoryStore({ clock, quotaBytes }: { clock: Clock; quotaBytes?: number }): Engine {
  return new Engine(new MemoryBackend(), clock, { quotaBytes })
}
