/** The etcd program that turns a snapshot into a member's data directory. */
import { join } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { installHint, thisSystemFamily } from '../../../base/node/install-advice.js'
import { spawnSync } from '../../../base/node/child-process.js'

/** Finds etcdutl or etcdctl, first in `directory` and then on the PATH. Since etcd 3.6, only etcdutl restores. */
export function restoreTool(directory?: string): string {
  for (const program of [...(directory === undefined ? [] : [join(directory, 'etcdutl')]), 'etcdutl', 'etcdctl']) {
    const { error } = spawnSync(program, ['snapshot', 'restore', '--help'], {
      encoding: 'utf8',
      env: { ...process.env, ETCDCTL_API: '3' },
    })
    if (!error) return program
  }
  throw new QuorateError('EtcdctlMissing', 'neither etcdutl nor etcdctl is installed', {
    remedy: `Install one of them${installHint(thisSystemFamily(), 'etcdctl')}.`,
  })
}

/** Returns the last line that a failed program printed. */
export function lastLine(error: unknown): string {
  const { stderr = '', message = '' } = error as { stderr?: string; message?: string }
  return stderr.trim().split('\n').at(-1) || message
}
