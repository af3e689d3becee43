/** Provides the host's files and kubelet service, or substitutes that change nothing for --dry-run. */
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
  /** With --dry-run, prints the file changes that the command would make. */
  report(): void
  /** Adds instructions for undoing the changes to the error, if any file was written. */
  withUndoAdvice(error: unknown): unknown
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
    return { files, service, report: () => undefined, withUndoAdvice: (error) => (written ? withUndo(error) : error) }
  }
  const files = dryFiles(real)
  return {
    files,
    service: dryService(service, say),
    report: () => {
      for (const line of files.report()) say(`[dryrun] ${line}`)
      say('[dryrun] Nothing was changed.')
    },
    withUndoAdvice: (error) => error,
  }
}

function withUndo(error: unknown): QuorateError {
  const { code, remedy } = error instanceof QuorateError ? error : { code: 'Failed', remedy: undefined }
  const undo = 'This host is partially configured. Run "quorate reset --force" to undo the changes before you try again.'
  return new QuorateError(code, messageOf(error), { cause: error, remedy: remedy ? `${remedy}\n${undo}` : undo })
}
