/** Makes the timer run more often while certificates are short-lived. */
import type { NodeFiles } from '../../machine/node-files.js'
import { hasSystemd } from '../../service/choose.js'
import { runSystemctl } from '../../service/systemd.js'
import { renewalUnit } from './record.js'

/** Each boot starts with a run, which writes this file again. */
export const schedulePath = `/run/systemd/system/${renewalUnit}.timer.d/short-lifetime.conf`

/** The timer's own interval. */
const usualSeconds = 900
const shortestSeconds = 5
/** Gives each node several tries for its turn before a renewal becomes urgent. */
const checksPerLifetime = 24

export async function followLifetime(files: NodeFiles, lifetimeMs: number, run = runSystemctl): Promise<void> {
  const seconds = Math.max(shortestSeconds, Math.floor(lifetimeMs / 1_000 / checksPerLifetime))
  const text = seconds < usualSeconds ? `[Timer]\nOnUnitInactiveSec=${seconds}s\n` : undefined
  if (!hasSystemd(files) || files.read(schedulePath) === text) return
  if (text === undefined) files.remove(schedulePath)
  else files.write(schedulePath, text, 0o644)
  try {
    await run(renewalUnit, ['daemon-reload'])
  } catch (error) {
    // Without the file, the next run tries again.
    files.remove(schedulePath)
    throw error
  }
}
