import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { hasShell } from '../../../base/testdata/pasted.js'
import { directoryView } from '../directory-view.js'
import { editScript, prependItem, setFlag } from './edits.js'
import { movedManifest } from './moved-manifest.js'

const manifest = `apiVersion: v1
kind: Pod
metadata: {name: kube-scheduler}
spec:
  containers:
  - name: main
    image: scheduler
    args:
    - --v=1
  volumes:
  - name: old
`
/** Rejects the extensions of GNU sed that macOS reads in another way. */
const posixSed = String.raw`sed() { for word; do case $word in -i* | *\\n*) return 1;; esac; done; command sed "$@"; }`

test.skipIf(!hasShell('sh'))("a local node's manifest is edited with POSIX sed, and its backup is never taken for a manifest", async () => {
  const root = mkdtempSync(join(tmpdir(), "quorate user's-"))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const view = directoryView(root)
  const file = '/etc/kubernetes/manifests/kube-scheduler.yaml'
  const directory = view.shown('/etc/kubernetes')
  mkdirSync(join(directory, 'manifests'), { recursive: true })
  writeFileSync(view.shown(file), manifest)
  const edits = [
    setFlag(manifest, 'a', 'x|&'),
    setFlag(manifest, 'v', '2'),
    prependItem(manifest, 'volumes', ['name: new', 'emptyDir: {}']),
  ]
  execFileSync('sh', ['-c', `${posixSed}; ${editScript(view, file, edits)}`])

  expect(await view.file(file)).toBe(
    manifest.replace('--v=1', '--a=x|&\n    - --v=2').replace('old', 'new\n    emptyDir: {}\n  - name: old'),
  )
  expect(readdirSync(join(directory, 'manifests'))).toEqual(['kube-scheduler.yaml'])
  const backups = readdirSync(directory).filter((name) => name !== 'manifests')
  expect(backups.map((name) => readFileSync(join(directory, name), 'utf8'))).toEqual([manifest])
  expect(await movedManifest(view, 'kube-scheduler')).toBeUndefined()
})
