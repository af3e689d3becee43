/** Creates the cluster under test as a user of kind would: a compact lab with two workers, in the tests' private Docker engine. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startEngine, whyNoEngine } from '../../support/engine/engine.js'
import { packageDir } from '../../support/hosts/control-plane.js'
import { must } from '../../support/programs.js'
import type { SuiteCluster } from './cluster.js'
import { isPulled, type TestImage } from './images.js'
import { registryOf } from './registry.js'

const nodes = ['kind-control-plane', 'kind-worker', 'kind-worker2'] as const
const config = {
  apiVersion: 'kind.x-k8s.io/v1alpha4',
  kind: 'Cluster',
  nodes: [{ role: 'control-plane' }, { role: 'worker' }, { role: 'worker' }],
  containerdConfigPatches: [
    '[plugins."io.containerd.grpc.v1.cri".registry.mirrors."registry.k8s.io"]\nendpoint = ["http://registry:5000"]',
  ],
}
/** The first run builds the node image. */
const timeoutMs = 30 * 60_000

/** Aborting the signal while the lab is being created deletes it after the current step. */
export async function openCompactLab(images: readonly TestImage[], signal: AbortSignal): Promise<SuiteCluster> {
  const obstacle = whyNoEngine('docker')
  if (obstacle) throw new Error(`${obstacle}. Run "node scripts/suite.mjs packages docker" to install the Debian packages.`)
  const engine = await startEngine('docker')
  const home = mkdtempSync(join(tmpdir(), 'quorate-conformance-'))
  const env = {
    ...engine.env,
    DOCKER_CONTEXT: '',
    QUORATE_HOME: home,
    KUBECONFIG: join(home, 'kubeconfig'),
    QUORATE_KIND_CONTROL_PLANE: 'compact',
  }
  const kind = (args: readonly string[], input = '') =>
    must(process.execPath, [join(packageDir, 'bin/quorate-kind.js'), ...args], { env, input, timeoutMs })
  const close = async () => {
    try {
      await kind(['delete', 'cluster'])
    } finally {
      await engine.close()
    }
    rmSync(home, { recursive: true })
  }
  try {
    await kind(['create', 'cluster', '--driver=docker', '--config=-', '--wait=5m'], JSON.stringify(config))
    const imageFile = join(home, 'image.tar')
    for (const { names, archive } of images) {
      signal.throwIfAborted()
      writeFileSync(imageFile, archive)
      await kind(['load', 'image-archive', imageFile])
      for (const node of nodes)
        for (const name of names.slice(1)) await engine.run(['exec', node, 'ctr', '-n', 'k8s.io', 'images', 'tag', names[0], name])
    }
    const kubeconfig = join(home, 'internal.conf')
    await kind(['export', 'kubeconfig', '--internal', `--kubeconfig=${kubeconfig}`])

    const nodeImage = (await engine.run(['inspect', '--format={{.Image}}', nodes[0]])).trim()
    const besideNodes = ['--network=kind', `--volume=${packageDir}:${packageDir}`, `--volume=${home}:${home}`, nodeImage]
    const pulled = images.filter(isPulled)
    const registry = await registryOf(pulled, join(home, 'registry'), '5000')
    await engine.run(['run', '--detach', '--name=registry', ...besideNodes, ...registry])

    // An interrupt must reach each of Ginkgo's processes.
    const run = ['--host', `unix://${engine.socket}`, 'run', '--init', '--env=TINI_KILL_PROCESS_GROUP=1', ...besideNodes]
    return {
      kubeconfig,
      spawn: (argv) => spawn('docker', [...run, ...argv], { detached: true }),
      async saveLogs(directory) {
        rmSync(directory, { recursive: true, force: true })
        await kind(['export', 'logs', directory])
      },
      close,
    }
  } catch (error) {
    await close()
    throw error
  }
}
