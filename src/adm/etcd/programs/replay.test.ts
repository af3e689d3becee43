import { X509Certificate } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { withReplay } from './replay.js'
import { clock, isRunning, script, standIns, storeWith } from './testdata/stand-ins.js'

afterEach(() => vi.unstubAllEnvs())

function optionsFor(program: string) {
  const dataDir = scratchDirectory({ 'member/snap/db': 'data', 'member/wal/0.wal': 'log' })
  return { dataDir, workDir: join(scratchDirectory(), 'work'), program, clock }
}

describe.skipIf(isWindows)('replaying a member', () => {
  it('serves a private copy as a cluster of one, and removes it', async () => {
    vi.stubEnv('ETCD_WAL_DIR', '/real/wal')
    vi.stubEnv('KEPT_ETCD_VARIABLE', 'yes')
    const { etcd, serve } = standIns()
    const options = optionsFor(etcd)
    const [{ pid, flags }, { revision }] = await Promise.all([
      serve(await storeWith({ '/a': '1' }), ({ flags }) => {
        expect(readFileSync(join(flags['data-dir'] ?? '', 'member/wal/0.wal'), 'utf8')).toBe('log')
        expect(new X509Certificate(readFileSync(flags['cert-file'] ?? '')).subject).toBe('CN=root')
      }),
      withReplay(options, (client) => client.status()),
    ])
    expect(revision).toBe(2)
    expect(flags).toMatchObject({
      'force-new-cluster': '',
      'data-dir': join(options.workDir, 'data'),
      'listen-client-urls': expect.stringMatching(/^https:\/\/127\.0\.0\.1:\d+$/),
      'advertise-client-urls': flags['listen-client-urls'],
      'listen-peer-urls': 'https://127.0.0.1:0',
      'client-cert-auth': 'true',
      'peer-client-cert-auth': 'true',
      'peer-trusted-ca-file': join(options.workDir, 'ca.pem'),
      'quota-backend-bytes': '-1',
      'heartbeat-interval': '10',
      'election-timeout': '50',
      logger: 'zap',
      'log-level': 'error',
    })
    expect(readFileSync(`${etcd}.env`, 'utf8').match(/^\w*ETCD_[VW].*/gm)).toEqual(['KEPT_ETCD_VARIABLE=yes'])
    expect([isRunning(pid), existsSync(options.workDir)]).toEqual([false, false])
  })

  it.each([
    [['{"level":"warn"}', '{"level":"panic","msg":"torn","stacktrace":"main"}', 'goroutine 1'], '{"level":"panic","msg":"torn"}'],
    [['bad line {"level":"info"}'], 'bad line {"level":"info"}'],
    [['{"level":"info"}'], 'it was killed'],
  ])('reports why etcd exited with the log %j', async (lines, reason) => {
    const options = optionsFor(script(join(scratchDirectory(), 'etcd'), lines.map((line) => `echo '${line}' >&2`).join('\n')))
    const error = { code: 'EtcdEnded', message: `etcd cannot open a copy of the data: ${reason}` }
    await expect(withReplay(options, (client) => client.status())).rejects.toMatchObject(error)
    expect(existsSync(options.workDir)).toBe(false)
  })

  it('gives up on an etcd that never serves', async () => {
    let days = 0
    const hurried = { ...clock, monotonic: () => days++ * 86_400_000 }
    const replay = withReplay({ ...optionsFor(standIns().etcd), clock: hurried }, async () => 'served')
    await expect(replay).rejects.toMatchObject({ code: 'EtcdDown' })
  })
})
