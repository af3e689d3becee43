import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { loadBalancerFiles, type LoadBalancerOptions } from './files.js'

const options: LoadBalancerOptions = {
  virtualIp: '10.0.0.5',
  port: 8443,
  interface: 'eth0',
  routerId: 51,
  staticPods: true,
  servers: ['1', '2', '3'].map((each) => ({ name: `cp-${each}`, address: `10.0.0.1${each}:6443` })),
}
const link = Object.keys(networkInterfaces()).find((name) => name !== 'lo') ?? ''
const text = (name: string, given = options) => loadBalancerFiles(given).find(({ path }) => path.endsWith(name))?.text ?? ''

/** Runs a configuration checker on a file, and returns its exit status and output. */
function runChecker(program: string, argv: readonly string[], file: string): { status: number | null; words: string } {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-lb-'))
  const path = join(dir, 'config')
  writeFileSync(path, file, { mode: 0o644 })
  const { status, stdout, stderr } = spawnSync(program, [...argv, path], { encoding: 'utf8' })
  rmSync(dir, { recursive: true })
  return { status, words: stdout + stderr }
}

describe('the configuration of a load balancer', () => {
  it.skipIf(!existsSync('/usr/sbin/haproxy'))('is accepted by HAProxy, as a package and as a pod (needs haproxy)', () => {
    for (const staticPods of [true, false]) {
      const { status, words } = runChecker('/usr/sbin/haproxy', ['-c', '-f'], text('haproxy.cfg', { ...options, staticPods }))
      expect(status, words).toBe(0)
      expect(words).not.toMatch(/WARNING|ALERT/)
    }
  })

  const canCheck = existsSync('/usr/sbin/keepalived') && link !== '' && process.getuid?.() === 0
  it.skipIf(!canCheck)('is accepted by keepalived (needs root, keepalived and a network)', () => {
    const { status, words } = runChecker(
      '/usr/sbin/keepalived',
      ['--config-test', '--use-file'],
      text('keepalived.conf', { ...options, interface: link }),
    )
    expect(status, words).toBe(0)
  })

  it('includes two static pods that mount the files on control plane nodes', () => {
    const pod = parse(text('manifests/haproxy.yaml')) as { spec: { hostNetwork: boolean; volumes: [{ hostPath: { path: string } }] } }
    expect(pod.spec).toMatchObject({ hostNetwork: true, volumes: [{ hostPath: { path: '/etc/haproxy/haproxy.cfg' } }] })
    expect(loadBalancerFiles({ ...options, staticPods: false })).toHaveLength(2)
  })
})
