import { existsSync } from 'node:fs'
import { join } from 'node:path'

const earlierNames = { 'component-base': 'node', sdk: 'testing' } as const

/** Returns the path of a source folder. A checkout of a release before 0.2.0 has it under another name. */
export function sourceFolder(root: string, name: keyof typeof earlierNames): string {
  const path = join(root, 'src', name)
  return existsSync(path) ? path : join(root, 'src', earlierNames[name])
}
