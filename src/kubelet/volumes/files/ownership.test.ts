import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { setOwnership } from './ownership.js'

it.skipIf(process.platform !== 'linux').each(['dir', 'dir/file'])(
  'stays in the volume if %s becomes a link during the walk',
  async (entry) => {
    const root = mkdtempSync(join(tmpdir(), 'ownership-'))
    onTestFinished(() => rmSync(root, { recursive: true }))
    const [volume, outside, moved] = [join(root, 'volume'), join(root, 'outside'), join(root, 'volume/moved')]
    for (const tree of [volume, outside]) {
      mkdirSync(join(tree, 'dir'), { recursive: true, mode: 0o700 })
      writeFileSync(join(tree, 'dir/file'), '', { mode: 0o600 })
    }
    await setOwnership(volume, {
      policy: 'Always',
      readOnly: false,
      // The walk first reads the group between inspecting the file and changing it.
      get fsGroup() {
        if (!existsSync(moved)) {
          renameSync(join(volume, entry), moved)
          symlinkSync(join(outside, entry), join(volume, entry))
        }
        return statSync(root).gid
      },
    })
    expect(['dir', 'dir/file'].map((path) => statSync(join(outside, path)).mode & 0o777)).toEqual([0o700, 0o600])
    expect(statSync(moved).mode & 0o060).toBe(0o060)
  },
)
