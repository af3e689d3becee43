/** Tests the private engine itself, so that a failure of the harness is not mistaken for one of Quorate. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { Cgroups } from '../../../src/local/linux/namespaces/cgroups.js'
import { machineState } from '../hosts/machine-state.js'
import { type PlainUser, plainUser } from '../hosts/plain-user.js'
import { must, run } from '../programs.js'
import { baseImage } from './base-image.js'
import { startEngine, stateDirectory, type TestEngine, whyNoEngine } from './engine.js'
import type { EngineKind } from './machine.js'
import { otherDocker } from './other-docker.js'
import { type Installation, installForUser } from './user.js'

const image = 'localhost/echo'
const dockerfile = `FROM ${baseImage}
RUN apt-get update && apt-get install -y --no-install-recommends busybox && rm -r /var/lib/apt/lists
CMD ["sh", "-c", "trap 'echo stopped >> /data/log; exit' TERM; touch /data/log; busybox nc -ll -p 7 -e tac & wait"]
`
const soon = { timeout: 30_000 }

/** Returns the response or the error code. The server responds only after the client has closed its half of the connection. */
function echo(port: number): Promise<string | undefined> {
  return text(connect(port, '127.0.0.1').end('hello\n')).catch((error: NodeJS.ErrnoException) => error.code)
}

export function describeEngine(kind: EngineKind): void {
  const reason = whyNoEngine(kind)
  describe.skipIf(reason)(`the private ${kind} engine${reason ? ` (${reason})` : ''}`, { timeout: 300_000 }, () => {
    const directory = stateDirectory(kind)
    const other = otherDocker(kind)
    let user: PlainUser
    let engine: TestEngine
    let installed: Installation
    let stateBefore: string
    const client = (...args: string[]) => installed.must(kind, args)

    async function respondingPort(): Promise<number> {
      const port = Number((await client('port', 'echo', '7')).split(':')[1])
      await expect.poll(() => echo(port), soon).toBe('hello\n')
      return port
    }

    beforeAll(async () => {
      stateBefore = await machineState()
      user = plainUser()
      engine = await startEngine(kind, { user })
      installed = await installForUser(user, engine)
      mkdirSync(join(installed.home, 'echo'))
      writeFileSync(join(installed.home, 'echo/Dockerfile'), dockerfile)
      await client('build', '--tag', image, 'echo')
      await client('network', 'create', '--subnet=10.99.0.0/24', 'fixed')
      await client('run', '-d', '--name=echo', '--network=fixed', '--ip=10.99.0.7', '-p', '127.0.0.1::7', '-v', 'data:/data', image)
    }, 900_000)

    afterAll(async () => {
      await engine?.close()
      installed?.remove()
      user?.close()
    }, 120_000)

    it('runs the installed package as an ordinary user', async () => {
      expect(await installed.must('id', ['-u'])).toBe(`${user.owner}\n`)
      expect(await installed.quorate('--version')).toMatch(/\d+\.\d+\.\d+/)
    })

    if (other)
      it('uses the daemon, the client and BuildKit of DOCKER_DIR, with the containerd image store', async () => {
        const versionOf = async (name: string) => /version ([^,]+)/.exec(await must(join(other.directory, name), ['--version']))?.[1]
        const versions = `${await versionOf('docker')} ${await versionOf('dockerd')}\n`
        for (const docker of [(args: string[]) => client(...args), engine.run]) {
          expect(await docker(['version', '--format={{.Client.Version}} {{.Server.Version}}'])).toBe(versions)
          expect(await docker(['build', '--help'])).toContain('docker buildx build')
        }
        const info = await client('info')
        expect(info).toContain('io.containerd.snapshotter')
        expect(await client('history', image)).toContain('buildkit')
        console.log(await client('version'), info)
      })

    it('denies other users access to its socket', async () => {
      const access = async (id: number) =>
        (await run('setpriv', [`--reuid=${id}`, `--regid=${id}`, '--clear-groups', 'test', '-w', engine.socket])).code
      expect([await access(user.owner), await access(user.owner + 1)]).toEqual([0, 1])
    })

    it('passes standard input to a command', async () => {
      expect(await installed.must(kind, ['exec', '-i', 'echo', 'wc', '-c'], { input: Buffer.alloc(3_000_000) })).toBe('3000000\n')
    })

    it('resolves only containers and package registries', async () => {
      const names = ['echo', 'conda.anaconda.org', 'example.test']
      const { stdout } = await installed.run(kind, ['run', '--rm', '--network=fixed', image, 'getent', 'hosts', ...names])
      expect(stdout.match(/^\S+/gm)).toEqual(['10.99.0.7', '192.0.2.2'])
    })

    it('has no default route, and adds no route, rule or mount to the machine', async () => {
      const routes = await client('run', '--rm', '--network=host', image, 'busybox', 'ip', 'route')
      expect(routes).toContain('10.99.0.0/24')
      expect(routes).not.toContain('default')
      expect(await machineState()).toBe(stateBefore)
    })

    it.each([
      { hard: true, log: '' },
      { hard: false, log: 'stopped\n' },
    ])('signals containers only in a graceful restart (hard: $hard)', async ({ hard, log }) => {
      await respondingPort()
      await engine.restart({ hard })
      expect(await client('ps', '--quiet')).toBe('')
      await client('start', 'echo')
      expect(await client('exec', 'echo', 'cat', '/data/log')).toBe(log)
    })

    it('forwards a published port for as long as its container runs', async () => {
      const port = await respondingPort()
      await client('kill', 'echo')
      await expect.poll(() => echo(port), soon).toBe('ECONNREFUSED')
    })

    it('rejects a second engine on the same data', async () => {
      await expect(startEngine(kind)).rejects.toThrow(`Process ${process.pid} is using the engine`)
    })

    it('keeps only the images of a run that never closed its engine', async () => {
      await client('start', 'echo')
      rmSync(join(directory, 'owner.pid'))
      engine = await startEngine(kind, { user })
      expect([await client('ps', '-aq'), await client('volume', 'ls', '-q')]).toEqual(['', ''])
      expect(await client('network', 'ls')).not.toContain('fixed')
      expect(await client('images')).toContain(image)
    })

    it('leaves no cgroup or socket', async () => {
      const paths = [...new Cgroups(directory).paths, dirname(engine.socket)]
      expect(paths.filter(existsSync)).toEqual(paths)
      await engine.close()
      expect(paths.filter(existsSync)).toEqual([])
    })
  })
}
