/** A store that cannot write exits with the reason, and keeps every write that it has acknowledged. */
import { spawnSync } from 'node:child_process'
import { expect, test, vi } from 'vitest'
import { freePorts } from '../../src/base/testdata/free-ports.js'
import { readStore, temporaryDirectories } from '../../src/storage/embedded/testdata/stores.js'
import { command } from '../support/cluster.js'
import { run } from '../support/programs.js'

const newDir = temporaryDirectories()
const canMount = spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'tmpfs', newDir()]).status === 0
const fullDisk = /^quorate: the disk of \S+ is full: no space left on device$/m

test.skipIf(!canMount).each([
  ['the log fills the disk', 'mount -t tmpfs -o size=2m tmpfs "$DISK"', fullDisk],
  ['the data file fills the disk', 'mount -t tmpfs -o size=14m tmpfs "$DISK"', fullDisk],
  ['a commit fails although the disk has room', 'ulimit -f 12000', /^quorate: cannot write to /m],
])(
  '%s (needs a mount namespace)',
  async (_, limit, message) => {
    const [DISK, COPY] = [newDir(), newDir()]
    const url = `http://127.0.0.1:${(await freePorts(1))[0]}`
    const store = [process.execPath, command, 'etcd', `--data-dir=${DISK}`, `--listen-client-urls=${url}`]
    // The subshell keeps the size limit from cp, which it would kill at the end of a file that has reached the limit.
    const script = `(${limit}; timeout 50 "$@"); echo "exit $?"; cp "$DISK"/* "$COPY"`
    const exited = run('unshare', ['-rm', 'bash', '-c', script, 'bash', ...store], { env: { DISK, COPY }, timeoutMs: 60_000 })
    await vi.waitFor(() => fetch(`${url}/health`), { timeout: 30_000 })

    const put = async (key: string) => {
      const body = JSON.stringify({ key: btoa(key), value: 'QUFB'.repeat(50_000) })
      return (await fetch(`${url}/v3/kv/put`, { method: 'POST', body }).catch(() => undefined))?.ok
    }
    const acknowledged: string[] = []
    while (await put(`/${acknowledged.length}`)) acknowledged.push(`/${acknowledged.length}`)

    const { stdout, stderr } = await exited
    expect(stdout).toContain('exit 1\n')
    expect(stderr).toMatch(message)
    expect(stderr).not.toMatch(message === fullDisk ? /^\s+at /m : /Node\.js v/)
    expect(Object.keys(await readStore(COPY))).toEqual(expect.arrayContaining(acknowledged))
  },
  70_000,
)
