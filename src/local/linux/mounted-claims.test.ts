import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { moveVolumesFunction } from './mounted-claims.js'

const moved = ['mount/notes:mine', 'mount/pvc-1/rows:1', 'mount/pvc-2/rows:2']
const stayed = ['mount/notes:mine', 'node/pvc-1/rows:1', 'node/pvc-2/rows:2', 'result:failed']

it.skipIf(process.platform !== 'linux').each([
  { name: 'moves all volumes', before: ':', files: moved },
  { name: 'continues an interrupted move', before: 'cp -a node/pvc-1 mount', files: moved },
  { name: 'moves none if the copy fails', before: 'cp() { command cp "$@"; false; }', files: stayed },
  {
    name: 'moves none if a name is taken',
    before: 'mkdir mount/pvc-2; echo old > mount/pvc-2/rows',
    files: [...stayed, 'mount/pvc-2/rows:old'],
  },
])('$name (needs Linux)', ({ before, files }) => {
  const cwd = mkdtempSync(join(tmpdir(), 'quorate-claims-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const script = `${moveVolumesFunction}
mkdir -p mount node/pvc-1 node/pvc-2
echo mine > mount/notes; echo 1 > node/pvc-1/rows; echo 2 > node/pvc-2/rows
${before}
move_volumes node mount > /dev/null || echo failed > result
grep -r .`

  const found = execFileSync('sh', ['-euc', script], { cwd, encoding: 'utf8' })

  expect(found.trim().split('\n').toSorted()).toEqual(files.toSorted())
})
