/** Runs in its own mount namespace, and prints which of several paths a container gets read-only. */
import { mkdir, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { systemMounter } from '../mounter.js'
import type { Mount } from '../pod-resources.js'
import { keepReadOnly } from '../read-only-sources.js'

const root = process.argv[2] ?? ''
const at = (path: string): string => join(root, path)
const mounter = systemMounter(root)

await mkdir(at('source/inner'), { recursive: true })
await mkdir(at('protected'))
await writeFile(at('source/file'), '')
await symlink('protected', at('link'))
await mounter.mount({ source: at('source'), target: at('protected'), options: ['bind', 'ro'] })
await mounter.mount({ source: 'tmpfs', target: at('protected/inner'), type: 'tmpfs' })

const paths = ['source', 'protected', 'protected/file', 'protected/inner', 'link', 'missing']
const mounts = await keepReadOnly(paths.map((path) => ({ containerPath: path, hostPath: at(path), readOnly: false }) as Mount))
console.log(JSON.stringify(mounts.filter(({ readOnly }) => readOnly).map(({ containerPath }) => containerPath)))
