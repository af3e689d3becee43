/** Changes files on a lab's hosts, and restores them when the drill ends. */
import { posix } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { sh } from '../../base/shell-word.js'
import type { DrillContext } from '../drill.js'
import { resumeRenewal } from './renewal-timer.js'

/** The copies stay on the host, because some of the files contain keys. */
const backups = '/var/lib/quorate-drill'
const notesKey = 'hostFiles'

type SavedFile = readonly [node: string, path: string]

const savedFiles = ({ notes }: DrillContext): readonly SavedFile[] => JSON.parse(notes.get(notesKey) ?? '[]')

/** Returns a hidden path next to a file. A move from /var would not be atomic if /var is a volume, and the kubelet skips hidden files. */
const stagedPath = (path: string): string => posix.join(posix.dirname(path), '.quorate-drill')

/** Saves a file or a directory, or the fact that it does not exist. Call it before the first change. */
export async function saveFile(context: DrillContext, node: string, path: string): Promise<void> {
  const saved = savedFiles(context)
  if (saved.some((each) => each[0] === node && each[1] === path)) return
  const copy = `${backups}/${saved.length}`
  await context.cluster
    .node(node)
    .shell(sh`mkdir -p -m 700 ${backups}; rm -rf ${copy}; if [ -e ${path} ] || [ -L ${path} ]; then cp -a ${path} ${copy}; fi`)
  context.notes.set(notesKey, JSON.stringify([...saved, [node, path]]))
}

/** Saves a file and replaces it in one step. A new file gets mode 0600. */
export async function writeFile(context: DrillContext, node: string, path: string, text: string): Promise<void> {
  await saveFile(context, node, path)
  const staged = stagedPath(path)
  await context.cluster
    .node(node)
    .shell(sh`umask 077; cat > ${staged}; [ ! -e ${path} ] || chmod --reference=${path} ${staged}; mv -fT ${staged} ${path}`, text)
}

/** Saves a file and rewrites it. Throws if `change` leaves the text as it is, because the fault would then be missing. */
export async function editFile(context: DrillContext, node: string, path: string, change: (text: string) => string): Promise<void> {
  const text = await context.cluster.node(node).shell(sh`cat ${path}`)
  const changed = change(text)
  if (changed === text)
    throw new QuorateError('DrillUnfit', `the drill cannot change ${path} on ${node}, because the file differs from the original`, {
      remedy: 'Restore the file, or choose another drill.',
    })
  await writeFile(context, node, path, changed)
}

/** Restores all saved files, and lets the nodes renew their certificates again. The caller restarts the services that have read them. */
export async function restoreFiles(context: DrillContext): Promise<void> {
  for (const [index, [node, path]] of [...savedFiles(context).entries()].reverse()) {
    const copy = `${backups}/${index}`
    const staged = stagedPath(path)
    await context.cluster.start(node)
    await context.cluster
      .node(node)
      .shell(
        sh`if [ -d ${copy} ] || [ ! -e ${copy} ]; then rm -rf ${path}; fi; if [ -e ${copy} ] || [ -L ${copy} ]; then rm -rf ${staged}; cp -a ${copy} ${staged}; mv -fT ${staged} ${path}; rm -rf ${copy}; fi`,
      )
    context.notes.set(notesKey, JSON.stringify(savedFiles(context).slice(0, index)))
  }
  await resumeRenewal(context)
}
