/** Runs the packed tarball and the built-in images on an emulated arm64 machine. It needs a Debian mirror, npm's registry and kubectl. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Bind, containerEntry } from '../../../src/kubelet/runtimes/cri/components/installation.js'
import { installPacked } from '../../support/packed.js'
import { must } from '../../support/programs.js'
import { debianRoot } from './debian-root.js'
import { type ArmMachine, startMachine, timeoutMs } from './machine.js'

const repository = join(import.meta.dirname, '../../..')
const entry = '/tmp/node_modules/quorate/bin/quorate.js'
const wait = `${timeoutMs / 1000 - 60}s`
const slow = { timeout: 3 * timeoutMs }
let directory: string
let machine: ArmMachine

const quorate = (...args: string[]): Promise<string> => machine.run(entry, ...args)
const shell = (script: string, ...args: string[]): Promise<string> => machine.run('sh', '-ec', script, 'sh', ...args)
const kubectl = (...args: string[]): Promise<string> =>
  machine.runNative('kubectl', `--kubeconfig=${directory}/kubeconfig`, `--cache-dir=${directory}/kubectl`, ...args)

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'quorate-arm-'))
  machine = await startMachine(debianRoot(join(repository, 'node_modules/.cache/quorate/arm64')), directory)
  const installed = await installPacked(directory)
  // The lock file selects the versions. The install scripts would compile lmdb for the real machine.
  writeFileSync(join(installed, 'package-lock.json'), readFileSync(join(repository, 'package-lock.json')))
  await must('npm', ['ci', '--omit=dev', '--cpu=arm64', '--ignore-scripts', '--no-audit'], { cwd: installed, timeoutMs })
  console.log(await shell('uname -mr; node --version; busybox | head -1; qemu-aarch64 --version | head -1'))
}, slow.timeout)

afterAll(async () => {
  await machine?.stop()
  rmSync(directory, { recursive: true })
})

describe('the built-in images', slow, () => {
  let binds: Bind[]

  beforeAll(async () => {
    const entryPoints = [join(import.meta.dirname, 'testdata/images.ts')]
    await build({ entryPoints, bundle: true, platform: 'node', outfile: join(directory, 'images.cjs') })
    binds = JSON.parse(await machine.run('node', 'images.cjs', entry))
  }, slow.timeout)

  /** Unpacks an image's root file system into the directory `target`, and returns its command. */
  async function unpack(name: string, target: string = name): Promise<string[]> {
    const layout = mkdtempSync(join(directory, 'layout-'))
    await must('tar', ['xf', join(directory, `${name}.tar`), '-C', layout])
    const blob = ({ digest }: { digest: string }): string => join(layout, 'blobs', digest.replace(':', '/'))
    const read = (file: string) => JSON.parse(readFileSync(file, 'utf8'))
    const manifest = read(blob(read(join(layout, 'index.json')).manifests[0]))
    mkdirSync(join(directory, target))
    await must('tar', ['xf', blob(manifest.layers[0]), '-C', join(directory, target)])
    const { architecture, config } = read(blob(manifest.config))
    expect(architecture).toBe('arm64')
    return config.Entrypoint ?? config.Cmd
  }

  it.each(['TERM', 'INT'])('pause reaps a child, and exits on SIG%s', async (signal) => {
    const command = await unpack('pause', signal)
    expect(command).toEqual(['/pause'])
    // sleep is a child of pause after the exec. Its /proc entry would remain if it became a zombie.
    const script = `
      (sleep 86400 & echo $! > child; exec chroot "$@") &
      until grep -q sigtimedwait /proc/$!/wchan; do kill -0 $!; sleep 0.1; done
      read child < child
      kill -KILL $child
      while [ -e /proc/$child ]; do sleep 0.1; done
      kill -$1 $!
      wait $!
      echo exited with $?`
    expect(await shell(script, signal, ...command)).toBe('exited with 0\n')
  })

  it('the demo image serves its hostname, and exits on SIGTERM', async () => {
    const script = `
      echo web-1 > demo/etc/hostname
      mkdir demo/dev
      mount --rbind /dev demo/dev
      PATH=/bin chroot demo "$@" > demo.log 2>&1 &
      until chroot demo /bin/wget -q -O - http://127.0.0.1; do kill -0 $!; sleep 0.1; done
      kill $!
      wait $!`
    expect(await shell(script, ...(await unpack('demo')))).toBe('web-1\n')
  })

  it("Quorate starts in the pause image with the mounts of a component's container", async () => {
    await unpack('pause', 'component')
    const mount = 'if [ -d "$1" ]; then mkdir -p "$2"; else mkdir -p "$(dirname "$2")"; touch "$2"; fi; mount --rbind "$1" "$2"'
    for (const { hostPath, containerPath } of [...binds, { hostPath: '/proc', containerPath: '/proc' }])
      await shell(mount, hostPath, join('component', containerPath))
    const output = await machine.run('chroot', 'component', '/usr/bin/node', containerEntry, 'version', '-o', 'json')
    expect(JSON.parse(output).clientVersion.platform).toBe('linux/arm64')
  })
})

describe('the package', slow, () => {
  it('runs the SDK example of the README', async () => {
    const [, example] = /```ts\n(.*?)```/s.exec(readFileSync(join(repository, 'README.md'), 'utf8')) ?? []
    expect(example).toContain('startCluster(')
    writeFileSync(join(directory, 'example.mjs'), `${example}console.log(process.arch)`)
    expect(await machine.run('node', 'example.mjs')).toBe('arm64\n')
  })

  it.each(['embedded', 'stacked'])('runs a Deployment for arm64 nodes after `up --etcd %s`', async (store) => {
    try {
      await quorate('up', store, '--control-planes=1', '--workers=1', `--etcd=${store}`, `--wait=${wait}`)
      expect(JSON.parse(await kubectl('get', '--raw', '/version')).platform).toBe('linux/arm64')
      expect(await kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].status.nodeInfo.architecture}')).toBe('arm64 arm64')
      await kubectl('create', 'deployment', 'web', '--image=nginx', '--replicas=2')
      const spec = { nodeSelector: { 'kubernetes.io/arch': 'arm64' } }
      await kubectl('patch', 'deployment/web', '--patch', JSON.stringify({ spec: { template: { spec } } }))
      expect(await kubectl('rollout', 'status', 'deployment/web', `--timeout=${wait}`)).toContain('successfully rolled out')
      // Debian's build only warns without the variable, whereas the etcd project's build exits.
      if (store === 'stacked')
        expect(await shell('find .quorate -name "*.log" -type f -exec cat {} + | grep ETCD_UNSUPPORTED_ARCH')).toContain(
          'since ETCD_UNSUPPORTED_ARCH is set',
        )
    } finally {
      await quorate('delete', store)
    }
  })
})
