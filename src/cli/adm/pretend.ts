/** What --dry-run puts in the place of a machine and of its cluster. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { dryFiles } from '../../adm/dry-run/files.js'
import { dryService } from '../../adm/dry-run/service.js'
import { nodeFiles, type NodeFiles } from '../../adm/machine/node-files.js'
import { kubeletService } from '../../adm/service/choose.js'
import type { KubeletService } from '../../adm/service/kubelet-service.js'
import type { Launcher } from '../../adm/service/machine-service.js'

export interface Machine {
  readonly files: NodeFiles
  readonly service: KubeletService
  /** With --dry-run: says what would be on disk. */
  report(): void
  /** The same error; once something was written also with the way to take that back. */
  halfway(error: unknown): unknown
}

export function machineOf(
  rootfs: string | undefined,
  launcher: Launcher,
  { dryRun, say }: { dryRun: boolean; say(line: string): void },
): Machine {
  const real = nodeFiles(rootfs)
  const service = kubeletService(real, launcher)
  if (!dryRun) {
    let written = false
    const files: NodeFiles = {
      ...real,
      write(...file) {
        written = true
        real.write(...file)
      },
    }
    return { files, service, report: () => undefined, halfway: (error) => (written ? withUndo(error) : error) }
  }
  const files = dryFiles(real)
  return {
    files,
    service: dryService(service, say),
    report: () => {
      for (const line of files.report()) say(`[dryrun] ${line}`)
      say('[dryrun] Nothing was changed.')
    },
    halfway: (error) => error,
  }
}

function withUndo(error: unknown): QuorateError {
  const { code, remedy } = error instanceof QuorateError ? error : { code: 'Failed', remedy: undefined }
  const undo = 'This host is partially configured. Run "quorate reset --force" to undo the changes before you try again.'
  return new QuorateError(code, messageOf(error), { cause: error, remedy: remedy ? `${remedy}\n${undo}` : undo })
}
