/** Runs the built command as a script would, and lists the exit code and the JSON keys of each run. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { vi } from 'vitest'
import { silentLogger } from '../../src/base/logger.js'
import { realRandom } from '../../src/base/random.js'
import { realClock } from '../../src/base/real-clock.js'
import { connectKubeconfig } from '../../src/client/kubeconfig/connect.js'
import { resources } from '../../src/client/resources.js'
import { type Run, run } from '../support/programs.js'

/** Returns the path and the type of every value. The items of an array share one path. */
export function keysOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return [`${path || '.'} array`, ...value.flatMap((item) => keysOf(item, `${path}[]`))]
  if (typeof value !== 'object' || value === null) return [`${path} ${value === null ? 'null' : typeof value}`]
  return Object.entries(value).flatMap(([key, item]) => keysOf(item, `${path}.${key}`))
}

interface Script {
  /** Runs a command line and records its result. It runs in the script's own QUORATE_HOME. */
  record(line: string, situation?: string): Promise<void>
  /** Like `record`, for a command that runs until it is interrupted. */
  recordServer(line: string): Promise<void>
  /** Runs a command line until its output matches, so that the keys recorded next do not depend on timing. */
  waitFor(line: string, ...patterns: RegExp[]): Promise<void>
  readonly home: string
}

async function runScript(root: string, steps: (script: Script) => Promise<void>): Promise<string[]> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-compat-'))
  const env = { QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig'), HOME: home }
  const quorate = (line: string, interruptAfter?: RegExp): Promise<Run> =>
    run(process.execPath, [join(root, 'bin/quorate.js'), ...line.split(' ')], { env, cwd: home, timeoutMs: 120_000, interruptAfter })
  const results: string[] = []
  const add = (line: string, { code, stdout }: Run, situation?: string): void => {
    const keys = line.includes('-o json') && stdout !== '' ? keysOf(JSON.parse(stdout)) : []
    results.push(...[`exit ${code}`, ...keys].map((fact) => `quorate ${line}${situation ? ` (${situation})` : ''}: ${fact}`))
  }
  try {
    await steps({
      home,
      record: async (line, situation) => add(line, await quorate(line), situation),
      recordServer: async (line) => add(line, await quorate(line, /\n/)),
      waitFor: (line, ...patterns) =>
        vi.waitFor(
          async () => {
            const { stdout, stderr } = await quorate(line)
            if (!patterns.every((pattern) => pattern.test(stdout))) throw new Error(`quorate ${line} printed: ${stdout}${stderr}`)
          },
          { timeout: 60_000, interval: 200 },
        ),
    })
    return results
  } finally {
    await quorate('delete default')
    rmSync(home, { recursive: true, force: true })
  }
}

export function runsWithoutCluster(root: string): Promise<string[]> {
  return runScript(root, async ({ record, home }) => {
    writeFileSync(join(home, 'bad.yaml'), 'kind: Unknown\n')
    const json = ['version', 'list', 'doctor --list', 'drill list', 'config images list', 'design', 'design --zones 3 --etcd external']
    for (const line of [...json, 'design --zones 3 --platform eks --write infra', 'envtest']) await record(`${line} -o json`)
    const others = ['--help', '--version', 'unknown', 'up --unknown', 'up --workers x', 'status', 'doctor', 'delete', 'token generate']
    for (const line of [...others, 'kube-scheduler --unknown', 'config validate --config bad.yaml']) await record(line)
    cpSync(join(import.meta.dirname, 'testdata/rehearsal.yaml'), join(home, 'rehearsal.yaml'))
    for (const flags of ['-o json', '--lose zone=b', '--lose zone=unknown']) await record(`rehearse --from rehearsal.yaml ${flags}`)
  })
}

export function runsWithEmbeddedStore(root: string): Promise<string[]> {
  return runScript(root, async ({ record, waitFor }) => {
    await record('up --control-planes 1 --workers 1 -o json')
    await waitFor('status -o json', /"kube-scheduler":"cp-1"/, /"kube-controller-manager":"cp-1"/)
    await record('token create --description ci --ttl 1h')
    const readOnly = ['list', 'status', 'token list', 'upgrade plan --kubeconfig kubeconfig']
    for (const line of [...readOnly, 'certs check-expiration --rootfs clusters/default/nodes/cp-1']) await record(`${line} -o json`)
    await record('doctor -n default -o json', 'healthy')
    for (const line of ['kill unknown', 'doctor -n unknown', 'drill check', 'load images.tar -o json']) await record(line)
    for (const line of ['node add', 'node remove worker-2', 'stop worker-1', 'start worker-1', 'pause worker-1', 'resume worker-1'])
      await record(`${line} -o json`)

    // This drill kills the load balancer.
    for (const line of ['drill start release', 'drill hint']) await record(`${line} -o json`)
    for (const line of ['drill check', 'doctor']) await record(`${line} -o json`, 'no load balancer')
    await record('start lb -o json')
    await waitFor('status -o json', /"apiAnswers":true/)
    await record('drill check -o json', 'fixed')
    for (const line of ['drill start cart', 'drill end', 'kill worker-1']) await record(`${line} -o json`)

    await record('down')
    for (const line of ['status', 'doctor', 'save default saved.tar.gz']) await record(`${line} -o json`, 'down')
  })
}

export function runsWithEtcd(root: string): Promise<string[]> {
  return runScript(root, async ({ record }) => {
    await record('up --control-planes 1 --workers 0 --etcd stacked')
    for (const line of ['status', 'health', 'members', 'snapshot save etcd.db']) await record(`etcd ${line} -c default -o json`)
    for (const line of ['status', 'test']) await record(`etcd snapshot ${line} etcd.db -o json`)

    for (const line of ['delete default', 'up --control-planes 3 --workers 0 --etcd stacked', 'kill cp-2', 'kill cp-3']) await record(line)
    for (const flags of ['--dry-run -o json', '-o json']) await record(`etcd recover -c default ${flags}`, 'no quorum')
  })
}

export async function runsOfTools(root: string): Promise<string[]> {
  const facts = await runScript(root, async ({ record, recordServer, home }) => {
    cpSync(join(import.meta.dirname, '../system/explore/testdata'), home, { recursive: true })
    await record('explore --quiet 100ms --patience 1s -o json scenario.yaml -- node operator.mjs crash')

    await record('up --control-planes 1 --workers 2')
    await recordServer('dashboard --no-open -o json')
    await record('e2e -o json')
    for (const step of ['start --tasks 2 --seed 1', 'next', 'back', 'goto 2', 'end']) await record(`drill exam ${step} -o json`)
  })
  // Only some drills have these keys, and the seed selects other drills as the catalog grows.
  return facts.filter((fact) => !/: \.task\.(namespace|filesDirectory) /.test(fact))
}

export function runsWithProcessRuntime(root: string): Promise<string[]> {
  return runScript(root, async ({ record, home }) => {
    await record('up --control-planes 1 --workers 0 --runtime process')
    const deps = { clock: realClock(), random: realRandom(), logger: silentLogger, resolvePath: (path: string) => path }
    const client = connectKubeconfig(join(home, 'kubeconfig'), deps, { userAgent: 'test' })
    const ports = [
      { name: 'http', port: 80 },
      { name: 'dns', port: 53, protocol: 'UDP' as const },
    ]
    try {
      await client
        .resource(resources.services)
        .create({ metadata: { namespace: 'default', name: 'web' }, spec: { type: 'NodePort', ports } })
    } finally {
      await client.close()
    }
    await record('service web -o json')
  })
}
