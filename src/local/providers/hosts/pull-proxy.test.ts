import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { LabState } from './lab-state.js'
import { directTargets, engineProxyFunction, proxyEnvironment, proxyScript, recordProxy } from './pull-proxy.js'

it("gives hosts in containers the machine's exceptions, and bypasses a proxy that is no longer set", () => {
  const lab = {
    state: { containers: {} } as LabState,
    save(changes: Partial<LabState>): void {
      lab.state = { ...lab.state, ...changes }
    },
  }
  const subnets = directTargets(lab.state)
  expect(subnets).toContain('10.244.0.0/16')
  recordProxy(lab, { NO_PROXY: 'registry' })
  expect(lab.state.containers).toEqual({})
  recordProxy(lab, { https_proxy: 'proxy:3128', no_proxy: 'registry:5000, *.corp.example,,<local>,fd00::/8' })
  expect(directTargets(lab.state)).toEqual([...subnets, 'registry:5000', '*.corp.example', 'fd00::/8'])
  recordProxy(lab, {})
  expect(directTargets(lab.state)).toEqual([...subnets, '*'])
})

describe.skipIf(process.platform === 'win32')("containerd's variables", () => {
  function variables(proxy: string | undefined, dropIn: NodeJS.ProcessEnv = {}): string {
    const cwd = mkdtempSync(join(tmpdir(), 'quorate-pull-proxy-'))
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    writeFileSync(join(cwd, 'proxy'), proxyEnvironment(proxy, undefined, ['*.corp.example']))
    writeFileSync(join(cwd, 'hosts'), '# 10.0.0.1 old\n10.89.0.11\tcp-1 registry.lab # a note\n10.96.0.9 harbor\r\n')
    writeFileSync(join(cwd, 'output'), '')
    execFileSync('sh', ['-c', proxyScript, 'sh', './proxy', 'hosts', 'output'], { cwd, env: { PATH: process.env.PATH, ...dropIn } })
    return readFileSync(join(cwd, 'output'), 'utf8')
  }

  it("exempt the names in the hosts file and in a drop-in's NO_PROXY", () => {
    expect(variables('http://gateway', { no_proxy: 'mine' })).toMatch(
      /^HTTPS_PROXY='http:\/\/gateway'\nNO_PROXY='.*,\*\.corp\.example,cp-1,registry\.lab,harbor,mine'\n$/,
    )
  })

  it('are not set if the lab has no proxy, or a drop-in names another', () => {
    expect(variables(undefined)).toBe('')
    expect(variables('http://gateway', { HTTPS_PROXY: 'http://mine' })).toBe('')
  })
})

describe.skipIf(process.platform !== 'linux')('the proxy that the engine gives a container (needs Linux)', () => {
  it.each([
    [{ HTTPS_PROXY: 'http://proxy:3128', NO_PROXY: '*.corp.example, registry' }, 'http://proxy:3128 .svc,*.corp.example,registry'],
    [{ https_proxy: "http://me:it's$(secret)@proxy", no_proxy: "a'b" }, 'http://me:it%27s$(secret)@proxy .svc,ab'],
    [{ HTTPS_PROXY: 'http://localhost.corp.example' }, 'http://localhost.corp.example .svc,'],
    [{ HTTPS_PROXY: 'http://me:secret@127.0.0.1:7890/' }, 'none'],
    [{ HTTPS_PROXY: '[::1]:7890' }, 'none'],
    [{}, 'none'],
  ])('reads %j', (env, expected) => {
    const script = `${engineProxyFunction}
      if file=$(engine_proxy .svc); then eval "$file"; printf '%s %s' "$HTTPS_PROXY" "$NO_PROXY"; else printf none; fi`
    expect(execFileSync('bash', ['-euc', script], { env: { PATH: process.env.PATH, ...env }, encoding: 'utf8', stdio: 'pipe' })).toBe(
      expected,
    )
  })
})
