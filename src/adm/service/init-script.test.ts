import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { nodeFiles } from '../machine/node-files.js'
import { installInitScript } from './init-script.js'
import { kubeletSpec } from './kubelet-service.js'
import { supervisedService } from './supervised.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-init-script-'))
  return () => rmSync(dir, { recursive: true })
})

it("keeps a package's script and log on removal, and saves the script before replacing it", async () => {
  const files = nodeFiles(dir)
  const paths = ['/etc/init.d/kubelet', '/var/log/kubelet.log']
  for (const path of paths) files.write(path, 'packaged')

  await supervisedService(kubeletSpec, files, { node: 'node', entry: 'quorate.js' }).remove()
  expect(paths.map((path) => files.read(path))).toEqual(['packaged', 'packaged'])

  installInitScript(kubeletSpec, files, 'new')
  expect(files.read('/etc/init.d/.kubelet.before-quorate.1')).toBe('packaged')
})
