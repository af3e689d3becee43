/** Invalid input is rejected with a clear error and the right exit code or status, and causes no data loss. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { command, type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath, run } from '../support/programs.js'

describe('the command', () => {
  const quorate = (args: readonly string[], env: Record<string, string> = {}) =>
    run(process.execPath, [command, ...args], { env: { QUORATE_HOME: '/dev/null/home', ...env } })

  it('rejects an even number of control plane nodes and explains the quorum', async () => {
    const { code, stderr } = await quorate(['up', '--control-planes=4'])
    expect(code).toBe(2)
    expect(stderr).toMatch(/quorum/)
    expect(stderr).toMatch(/\b3\b.*\b5\b/s)
  })

  it('names an unknown flag, command or component flag', async () => {
    expect(await quorate(['up', '--contrl-planes=3'])).toMatchObject({ code: 2, stderr: expect.stringContaining('--contrl-planes') })
    expect(await quorate(['upp'])).toMatchObject({ code: 2, stderr: expect.stringContaining('upp') })
    const { code, stderr } = await quorate(['kube-scheduler', '--no-such-flag=1'])
    expect(code).toBe(2)
    expect(stderr).toContain('--no-such-flag')
  })

  it('reports a home directory that is not writable', async () => {
    const { code, stderr } = await quorate(['up'])
    expect(code).toBe(1)
    expect(stderr).toContain('/dev/null/home')
    expect(stderr).toContain('QUORATE_HOME')
  })

  it('reports a cluster that does not exist', async () => {
    const { code, stderr } = await quorate(['status', 'nowhere'], { QUORATE_HOME: '/tmp/quorate-no-such-home' })
    expect(code).toBe(1)
    expect(stderr).toContain('nowhere')
  })

  it('ends its error output with the error code if it was asked for JSON', async () => {
    const env = { QUORATE_HOME: '/tmp/quorate-no-such-home' }
    const { code, stdout, stderr } = await quorate(['status', 'nowhere', '-o', 'json'], env)
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
    expect(JSON.parse(stderr.trimEnd().split('\n').at(-1) ?? '')).toEqual({
      error: { code: 'ClusterUnknown', message: 'cluster "nowhere" does not exist', remedy: expect.stringContaining('quorate up nowhere') },
    })
    expect((await quorate(['status', 'nowhere'], env)).stderr).not.toContain('ClusterUnknown')
  })
})

describe.skipIf(!isOnPath('kubectl'))('a cluster (skipped without kubectl)', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await upCluster('bad', '--control-planes=1', '--workers=1')
    await cluster.kubectl('create', 'configmap', 'kept', '--from-literal=a=1')
  })
  afterAll(async () => {
    expect(await cluster.kubectl('get', 'configmap', 'kept', '-o', 'jsonpath={.data.a}')).toBe('1')
    await cluster.remove()
  })

  it('rejects malformed and mistyped manifests', async () => {
    const apply = (input: string, ...flags: string[]) => cluster.tryKubectl(['create', '-f', '-', ...flags], { input })
    expect(await apply('a: [1')).toMatchObject({ code: 1, stderr: expect.stringContaining('yaml') })
    const typo = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: x}\ndatta: {}\n'
    expect(await apply(typo)).toMatchObject({ code: 1, stderr: expect.stringContaining('unknown field "datta"') })
    const mistyped = 'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: x}\nspec: {replicas: many}\n'
    const { code, stderr } = await apply(mistyped, '--validate=false')
    expect(code).toBe(1)
    expect(stderr).toMatch(/BadRequest|cannot be handled|unmarshal/)
    const incomplete = 'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: x}\nspec: {replicas: -1}\n'
    expect((await apply(incomplete)).stderr).toMatch(/is invalid/)
    expect(await cluster.kubectl('get', 'deployments,configmaps', '-o', 'name')).not.toContain('/x')
  })

  it.each(['{"version": 1, "na', 'null', '{"version": 1}'])('is listed beside one whose file is damaged: %s', async (text) => {
    const dir = join(cluster.home, 'clusters', 'hurt')
    mkdirSync(dir)
    writeFileSync(join(dir, 'cluster.json'), text)
    const [list, status] = await Promise.all([cluster.tryQuorate('list'), cluster.tryQuorate('status', 'hurt')])
    rmSync(dir, { recursive: true })
    expect(list).toMatchObject({ code: 0, stdout: expect.stringMatching(/bad +Running.*\nhurt +Damaged/) })
    expect(status).toMatchObject({ code: 1, stderr: expect.stringContaining('cluster.json is damaged') })
  })

  it('rejects a body of 10 MB', async () => {
    const big = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'big' }, data: { a: 'x'.repeat(10_000_000) } })
    const raw = await cluster.tryKubectl(['create', '--raw', '/api/v1/namespaces/default/configmaps', '-f', '-'], { input: big })
    expect(raw.code).toBe(1)
    expect(raw.stderr).toMatch(/too large/i)
  })

  it('does not take a port that is in use', async () => {
    const server = createServer()
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const { port } = server.address() as { port: number }
    const { code, stderr } = await cluster.tryQuorate('up', 'other', `--api-port=${port}`, '--control-planes=1', '--workers=0')
    await new Promise((resolve) => server.close(resolve))
    expect(code).toBe(1)
    expect(stderr).toContain(String(port))
    expect(stderr).toContain('--api-port')
    expect(await cluster.quorate('list')).not.toMatch(/^other +Running/m)
  })
})
