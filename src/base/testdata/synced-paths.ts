import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { onTestFinished, vi } from 'vitest'

/** Returns a list that collects the files and directories that the code syncs, until the test ends. */
export function syncedPaths(): string[] {
  const paths: string[] = []
  const open = vi.spyOn(fs, 'openSync')
  const sync = vi.spyOn(fs, 'fsyncSync').mockImplementation(() => void paths.push(String(open.mock.lastCall?.[0])))
  syncBuiltinESMExports()
  onTestFinished(() => {
    for (const spy of [open, sync]) spy.mockRestore()
    syncBuiltinESMExports()
  })
  return paths
}
