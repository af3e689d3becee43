/** Provides the host's files and kubelet service, or substitutes that change nothing for --dry-run. */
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
}

export function machineOf(
  rootfs: string | undefined,
  launcher: Launcher,
  { dryRun, print }: { dryRun: boolean; print(line: string): void },
): Machine {
  const real = nodeFiles(rootfs)
  const service = kubeletService(real, launcher)
  if (!dryRun) return { files: real, service, report: () => undefined }
  const files = dryFiles(real)
  return {
    files,
    service: dryService(service, print),
    report: () => {
      for (const line of files.report()) print(`[dryrun] ${line}`)
      print('[dryrun] Nothing was changed.')
    },
  }
}
