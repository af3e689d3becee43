import { expect, it } from 'vitest'
import { backupPath } from './backup-path.js'

it.each([
  ['/etc/a.yaml', [], '/etc/.a.yaml.before-quorate.1'],
  ['/etc/a.yaml', ['/etc/.a.yaml.before-quorate.1'], '/etc/.a.yaml.before-quorate.2'],
  ['C:\\etc\\a', [], 'C:\\etc\\.a.before-quorate.1'],
])('the backup of %s next to %j is %s', (path, existing, backup) => {
  expect(backupPath(path, (each) => existing.includes(each))).toBe(backup)
})
