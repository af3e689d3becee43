import { runProgram } from '../../../base/node/run-program.js'
import { scaled } from '../../../base/timeout-scale.js'
import { RuntimeError } from '../../runtime.js'
import type { ImageFiles } from '../../volumes/image/image.js'
import type { CriRuntime } from './cri-runtime.js'

/** Mounts images with containerd's `ctr`, because the CRI supports image volumes only from containerd 2.1. */
const timeoutMs = 120_000

export function imageFiles(socket: string, runtime: () => CriRuntime): ImageFiles {
  const ctr = async (...args: string[]) => {
    const { name } = runtime()
    if (name !== 'containerd')
      throw new RuntimeError('FailedMount', `image volumes require containerd, but this node's container runtime is ${name}`)
    await runProgram('ctr', ['--address', socket, '--namespace', 'k8s.io', 'images', ...args], { timeout: scaled(timeoutMs) })
  }
  return {
    pull: (pod, { reference = '', pullPolicy }) => runtime().ensureImage(pod, reference, pullPolicy),
    mount: (id, directory) => ctr('mount', id, directory),
    unmount: (directory) => ctr('unmount', '--rm', directory),
  }
}
