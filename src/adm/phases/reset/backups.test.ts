import { expect, it } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { addBackup, backupsDirectory, createStaging, finishBackup, listBackups } from '../../backups/directory.js'
import { backupStatusPath, backupStatusText } from '../../backups/status.js'
import { nodeFiles } from '../../machine/node-files.js'
import { backupLines, deleteBackups, keptBackupLines } from './backups.js'

function hostWith(clusters, history) {
  const files = nodeFiles(scratchDirectory({}))
  const facts = { takenAt: '2027-01-01T00:00:00Z', node: 'cp-1', quorateVersion: '1', members: [], revision: 1 }
  for (const cluster of clusters) finishBackup(files, addBackup(files, createStaging(files), { ...facts, cluster }))
  if (history) files.write(backupStatusPath, backupStatusText({ history }))
  return files
}

const kept = { data: ['cp-2'], keys: ['cp-2'] }

it.each([
  ['other hosts keep the cluster', 'aa', 1, kept, ''],
  ['etcd is external', 'aa', 1, { keys: ['cp-2'] }, ''],
  ['one backup is from before a restore', 'abb', 2, kept, 'a'],
  ['all backups are of an earlier cluster', 'aa', undefined, kept, 'aa'],
  ['no other host has the data', 'aa', 1, { ...kept, data: [] }, 'aa'],
  ['no other host has the keys', 'aa', 1, { ...kept, keys: [] }, 'aa'],
  ['the host has no keys that could be compared', 'aa', 1, {}, 'aa'],
])('if %s, a reset leaves the expected backups', (_, clusters, history, fate, left) => {
  const files = hostWith(clusters, history)
  expect(backupLines(files, fate)).toHaveLength(left === clusters ? 0 : 1)
  files.write(`${backupsDirectory}/.new-1-0/files.tgz`, 'keys')
  deleteBackups(files, fate)
  expect(listBackups(files).map(({ cluster }) => cluster)).toEqual(left.split(''))
  expect([files.list(backupsDirectory).length, files.exists(backupsDirectory)]).toEqual([left.length, left !== ''])
  expect(keptBackupLines(files)).toHaveLength(left === '' ? 0 : 1)
})
