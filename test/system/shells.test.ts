/** Runs commands as scripts do: under locks, in pipelines, on full disks and on terminals that hang up. */
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { clusterIn, command, type TestCluster } from '../support/cluster.js'
import { isOnPath, run } from '../support/programs.js'

const deployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'till' },
  spec: {
    selector: { matchLabels: { app: 'till' } },
    template: { metadata: { labels: { app: 'till' } }, spec: { containers: [{ name: 'main', image: 'till:1' }] } },
  },
}

describe.skipIf(!isOnPath('flock') || !isOnPath('script'))('commands in a shell (needs util-linux)', { timeout: 180_000 }, () => {
  let cluster: TestCluster
  beforeAll(() => {
    cluster = clusterIn(mkdtempSync(join(tmpdir(), 'quorate-shells-')), 'default')
    writeFileSync(join(cluster.home, 'app.json'), JSON.stringify(deployment))
  })
  afterAll(() => cluster.remove(), 120_000)

  /** Descriptor 30 is a pipe whose reader has already left. */
  function bash(script: string) {
    const env = { QUORATE_HOME: cluster.home, KUBECONFIG: cluster.kubeconfig, NODE: process.execPath, ENTRY: command, SHELL: '/bin/sh' }
    const prelude = 'quorate() { "$NODE" "$ENTRY" "$@"; }; set -o pipefail; exec 30> >(:); wait $!'
    return run('bash', ['-c', `${prelude}; ${script}`], { env, cwd: cluster.home, timeoutMs: 150_000 })
  }
  const state = async () => JSON.parse(await cluster.quorate('list', '-o', 'json'))[0].state

  it('finishes a copy without a reader, and releases the lock of its caller', async () => {
    const up = 'quorate up --from <(cat app.json) --control-planes 1 --workers 1 --api-port 0 >&30 2>&30'

    expect(await bash(`( flock 200; ${up} ) 200>lock && flock --nonblock lock echo free`)).toMatchObject({ code: 0, stdout: 'free\n' })
    expect(await state()).toBe('Running')
  })

  it('reads and writes the descriptors that its arguments name', async () => {
    await bash('quorate doctor --kubeconfig <(cat kubeconfig) --bundle /dev/fd/5 5>bundle.json')
    await bash('quorate rehearse --from /dev/fd/40 --workers 2 --write-baseline=/dev/fd/5 40<app.json 5>baseline.yaml')

    expect((await bash('quorate doctor --from-bundle /dev/fd/5 5<bundle.json')).stderr).toContain('This is the state at')
    expect((await bash('ln -s /dev/fd/40 link; quorate doctor --from-bundle link 40<bundle.json')).stderr).toContain('This is the state at')
    expect(readFileSync(join(cluster.home, 'baseline.yaml'), 'utf8')).toContain('till')
  })

  it.each([
    ['kubeconfig >/dev/full', 74],
    ['doctor --list -o json >/dev/full', 74],
    ['kind get kubeconfig --name default &>/dev/full', 74],
    ['kube-scheduler --help >/dev/full', 74],
    ['rehearse --from app.json --workers 2 --fail-on never >/dev/full', 2],
    ['rehearse --from app.json --workers 2 --fail-on never >&30 2>/dev/full', 0],
    ['rehearse --from app.json --workers 2 >&30 2>&30', 1],
    ['status --unknown 2>&30', 2],
    ['logs store -f >/dev/full', 74],
  ])('`quorate %s` exits with %d', async (line, code) => {
    expect((await bash(`quorate ${line}`)).code).toBe(code)
  })

  it('reports a lost result as JSON', async () => {
    expect((await bash('quorate status -o json >/dev/full')).stderr).toMatch(/\n\{"error":\{"code":"OutputLost".*ENOSPC.*\}\n$/)
  })

  it('lets SIGHUP end a component', async () => {
    const etcd = `"$NODE" "$ENTRY" etcd --data-dir=store --listen-client-urls=http://127.0.0.1:0 2>&1`
    expect((await bash(`coproc { exec ${etcd}; }; pid=$COPROC_PID; read -r <&"$COPROC"; kill -HUP $pid; wait $pid`)).code).toBe(129)
  })

  it.each(['logs store -f -c default', 'dashboard --no-open -c default'])('`quorate %s` ends quietly without a reader', async (line) => {
    expect(await bash(`quorate ${line} >&30`)).toMatchObject({ code: 0, stderr: '' })
  })

  it('finishes a change on a full disk', async () => {
    expect((await bash('quorate down &>/dev/full')).code).toBe(74)
    expect(await state()).toBe('Down')
  })

  it('finishes a change after its terminal has hung up', async () => {
    // Killing `script` closes the terminal. The shell then passes SIGHUP on, as a login shell does.
    const session = `trap 'kill -HUP $up' HUP; "$NODE" "$ENTRY" up & up=$!; wait $up; wait $up; echo $? >code.new; mv code.new code`
    writeFileSync(join(cluster.home, 'session'), session)
    await bash(`coproc { exec script -qc 'exec bash session' /dev/null; }; read -rn1 <&"$COPROC"; kill -9 $COPROC_PID`)

    await vi.waitFor(() => expect(existsSync(join(cluster.home, 'code'))).toBe(true), 120_000)
    expect(readFileSync(join(cluster.home, 'code'), 'utf8')).toBe('0\n')
    expect(await state()).toBe('Running')
  })

  it('lets a pipeline end while the cluster runs', async () => {
    await cluster.quorate('down')

    expect((await bash('quorate up 2> >(cat) | tail -n 1')).code).toBe(0)
  })

  it("runs a service of an init script without its caller's lock", async () => {
    const start = '"$NODE" "$ENTRY" supervise --pid-file=pid --log-file=log -- version &>/dev/null &'
    const script = `( flock 200; ${start} ) 200>service.lock; flock --wait 60 service.lock echo free`
    const { stdout } = await bash(script)

    const pidFile = join(cluster.home, 'pid')
    process.kill(Number.parseInt(await vi.waitFor(() => readFileSync(pidFile, 'utf8'), 60_000), 10))
    expect(stdout).toBe('free\n')
  })
})
