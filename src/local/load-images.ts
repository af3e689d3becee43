/** `quorate load`: images into the containerd of a cluster's real node, without a registry. */
import { spawn } from 'node:child_process'
import { join, resolve } from 'node:path'
import { QuorateError } from '../base/errors.js'
import { socketNames } from './container-host/config.js'
import { programPath } from './container-needs.js'
import { commandOn, type LocalContext, openCluster } from './context.js'

/** `archive`: of `docker save` or of the OCI layout; "-": standard input. Resolves with the names of the images. */
export async function loadImages(context: LocalContext, name: string, archive: string): Promise<string[]> {
  const { state, paths, processes } = openCluster(context, name)
  const node = state.realNode
  if (node?.runtime !== 'cri')
    throw new QuorateError('BadUsage', `cannot load images: cluster "${name}" has no node that runs containers`, {
      remedy: 'Run `quorate up NAME --runtime cri` to create a cluster that has one.',
    })
  if (!processes.running(node.name))
    throw new QuorateError('NotRunning', `${node.name} is not running`, {
      remedy: `Start it with \`${commandOn(name, `start ${node.name}`)}\`.`,
    })
  const file = archive === '-' ? '-' : resolve(archive)
  // Relative to its directory the socket's name is short enough wherever the cluster lies.
  const cwd = join(paths.node(node.name), 'run')
  const args = ['--address', `./${socketNames.containerd}`, '--namespace', 'k8s.io', 'images', 'import', file]
  const env = { ...process.env, PATH: programPath(process.env.PATH) }
  const child = spawn('ctr', args, { cwd, env, stdio: [file === '-' ? 'inherit' : 'ignore', 'pipe', 'pipe'] })
  let [out, words] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (words += text))
  const code = await new Promise<number | null>((done, fail) => {
    child.once('error', fail)
    child.once('close', done)
  })
  if (code !== 0)
    throw new QuorateError('LoadFailed', `cannot load images from ${archive}: ${words.trim()}`, {
      remedy: 'Specify an archive created by `docker save`.',
    })
  return [...out.matchAll(/^unpacking (\S+)/gm)].map(([, image = '']) => image)
}
