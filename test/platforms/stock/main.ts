/**
 * `make suite NAME=stock`: follows docs/hosts/deploy.md and docs/hosts/stacked-etcd.md on stock Debian roots, then checks the cluster.
 * It needs root and the package registries, and takes minutes, so `make test-system` does not run it. It caches the roots in node_modules.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { messageOf } from '../../../src/base/errors.js'
import { root } from '../../docs/pages.js'
import { isOnPath } from '../../support/programs.js'
import { checks } from './checks.js'
import { creation, fillIn, preparation, stepsOf } from './guide.js'
import { controlPlanes, Lab, nodes, type ShellOptions, worker } from './lab.js'
import { stockRoot, suites } from './roots.js'
import { programsFor, registryEnvironment, supply } from './supplies.js'

function paste(lab: Lab, node: string, script: string, options?: ShellOptions): Promise<string> {
  console.log(script.replaceAll(/^/gm, `${node}# `).replaceAll(/(--token|--certificate-key) \S+/g, '$1 ...'))
  return lab.shell(node, script, options)
}

async function prepare(lab: Lab, node: string, debian: string): Promise<void> {
  await supply(lab, node, debian)
  const env = await registryEnvironment()
  for (const script of preparation({ debian, isControlPlane: node !== worker })) await paste(lab, node, script, { env })
}

async function create(lab: Lab): Promise<void> {
  const { init, joinControlPlane, joinWorker, check } = creation()
  const [first, ...others] = controlPlanes
  // Like a reader, the test applies this section only if the preflight check asks for it.
  if ((await lab.attempt(first, 'quorate init phase preflight')).stderr.includes('[ERROR OOMScore]'))
    for (const node of nodes)
      for (const { script } of stepsOf('hosts/deploy.md', 'Hosts that are containers')) await paste(lab, node, script)
  const printed = await paste(lab, first, init)
  for (const node of others) await paste(lab, node, fillIn(joinControlPlane, printed))
  await paste(lab, worker, fillIn(joinWorker, printed))
  console.log(await paste(lab, first, check))
  console.log(await lab.shell(first, 'containerd --version; runc --version; etcd --version; node --version; systemctl --version'))
}

async function test(debian: string, signal: AbortSignal): Promise<void> {
  const suite = suites[debian]
  if (!suite) throw new Error(`DEBIAN must be ${Object.keys(suites).join(' or ')}, not "${debian}"`)
  const missing = [...programsFor(debian), 'busybox', 'apt-get'].filter((program) => !isOnPath(program))
  if (missing.length > 0) throw new Error(`the test of Debian ${debian} needs these programs on the PATH: ${missing.join(', ')}`)
  const hostRoot = stockRoot(join(root, 'node_modules/.cache/quorate/stock'), suite)
  const home = mkdtempSync(join(tmpdir(), 'quorate-stock-'))
  const lab = new Lab(home, signal)
  try {
    console.log(`Starting ${nodes.length} hosts with Debian ${debian}`)
    await lab.up(hostRoot)
    await Promise.all(nodes.map((node) => prepare(lab, node, debian)))
    await lab.cutEgress()
    await create(lab)
    for (const [name, check] of Object.entries(checks)) {
      await check(lab)
      console.log(`Debian ${debian}: ok: ${name}`)
    }
  } finally {
    if (process.env['KEEP']) console.log(`Kept the cluster "stock". To inspect or delete it, set QUORATE_HOME=${home}`)
    else
      await lab.delete().then(
        () => rmSync(home, { recursive: true }),
        (error: unknown) => console.error(`cannot delete the hosts in ${home}: ${messageOf(error)}`),
      )
  }
}

async function main(): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error('the test creates namespace hosts, so it needs root. Run it again with sudo.')
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort())
  for (const debian of process.env['DEBIAN'] ? [process.env['DEBIAN']] : Object.keys(suites)) await test(debian, stop.signal)
}

main().catch((error: unknown) => {
  console.error(messageOf(error))
  process.exitCode = 1
})
