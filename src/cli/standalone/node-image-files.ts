/**
 * The entry point of `quorate node-image-files --busybox FILE`, which prints a tar archive for the build of the compact node image. The
 * file is a static build of BusyBox. Only this bundle has the command.
 */
import { readFileSync } from 'node:fs'
import { spawnSync } from '../../base/node/child-process.js'
import { assert } from '../../base/errors.js'
import { tar } from '../../local/images/tar.js'
import { compactImageFiles } from '../../local/providers/hosts/software/prepare.js'
import { runCommand } from '../run-command.js'

runCommand(async ([, , file = '']) => {
  const binary = readFileSync(file)
  const { status, stdout } = spawnSync(file, ['--list'], { encoding: 'utf8' })
  assert(status === 0, 'BusyBox lists its applets')
  process.stdout.write(tar(compactImageFiles({ binary, applets: stdout.trim().split('\n'), libraries: new Map() })))
})
