import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { writeFileAtomically } from '../../src/base/node/files.js'
import { sh } from '../../src/base/shell-word.js'
import { command } from '../support/cluster.js'
import { run } from '../support/programs.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-ownership-'))
  return () => rmSync(dir, { recursive: true })
})

const canMount = spawnSync('unshare', ['-rm', 'mount', '--bind', tmpdir(), tmpdir()]).status === 0
const plant = (path: string): void => writeFileAtomically(join(dir, path), 'mine')
const read = (path: string): string => readFileSync(join(dir, path), 'utf8')

/** Runs a script in which `quorate` is the built command. */
function shell(script: string, prefix: readonly string[] = []): ReturnType<typeof run> {
  const env = { ...process.env, QUORATE_HOME: dir, KUBECONFIG: join(dir, 'config') }
  return run('env', [...prefix, 'sh', '-ec', sh`quorate() { ${process.execPath} ${command} "$@"; }; ` + script], { cwd: dir, env })
}

const hosts = '{ apiVersion: quorate.dev/v1alpha1, kind: Hosts, controlPlanes: [{ name: cp-1, address: 127.0.0.1 }] }'
const scenario = join(import.meta.dirname, 'explore/testdata/scenario.yaml')

it.each([
  { name: 'delete', file: 'clusters/prod/apps.yaml', script: 'quorate delete prod' },
  { name: 'up', file: 'clusters/prod/kubeconfig', script: 'quorate up prod; quorate delete prod' },
  { name: 'explore', file: 'explore-plan.yaml', script: sh`quorate explore ${scenario} -- false` },
  // Without a PATH, the provider cannot run ssh.
  { name: 'provider ssh', file: 'kubeconfig', script: sh`echo ${hosts} > hosts.yaml; PATH=$PWD; quorate provider ssh` },
])("$name stops at the user's $file", async ({ file, script }) => {
  plant(file)

  expect(await shell(script)).toMatchObject({ code: 1, stderr: expect.stringMatching(/did not write|left unchanged/) })
  expect(read(file)).toBe('mine')
})

it('config load-balancer saves the configuration that it replaces', async () => {
  plant('etc/haproxy/haproxy.cfg')

  const { stderr } = await shell(
    'quorate config load-balancer --control-plane-endpoint 192.0.2.5 --servers a=192.0.2.11 --write --rootfs .',
  )

  expect(stderr).toContain('.haproxy.cfg.before-quorate.1')
  expect(read('etc/haproxy/.haproxy.cfg.before-quorate.1')).toBe('mine')
})

it.skipIf(!canMount)(
  "a cluster's commands keep linked, mounted and unrelated files (needs user namespaces)",
  async () => {
    const data = 'clusters/kind/nodes/kind-worker/data'
    const whileMounted = (script: string, target = data): ReturnType<typeof run> =>
      shell(`mkdir -p ${target}; mount --bind mine ${target}; ${script}`, ['unshare', '-rm'])
    const rejected = { code: 1, stderr: expect.stringContaining('that are mounted at') }
    const config = '{ kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, nodes: [{ role: control-plane }, { role: worker }] }'
    plant('mine/status.json')

    try {
      expect(await shell(sh`echo ${config} > kind.yaml; quorate up kind --config kind.yaml`)).toMatchObject({ code: 0 })
      symlinkSync(join(dir, 'mine'), join(dir, 'clusters/kind/link'))
      expect(await shell('quorate kind export logs mine')).toMatchObject({ code: 1 })
      expect(await shell('quorate kind export logs logs; quorate kind export logs logs; quorate down')).toMatchObject({ code: 0 })

      expect(await whileMounted('quorate node remove kind-worker')).toMatchObject(rejected)
      expect(await whileMounted('quorate delete kind')).toMatchObject(rejected)
      expect(await whileMounted('quorate delete other', 'clusters/.deleted.old/data')).toMatchObject({ code: 0 })
    } finally {
      await shell('quorate delete kind')
    }

    expect(readdirSync(join(dir, 'clusters'))).toEqual([])
    expect(read('mine/status.json')).toBe('mine')
  },
  120_000,
)
