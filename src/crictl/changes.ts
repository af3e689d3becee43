/** The commands that change the runtime's state: `stop`, `rm`, `stopp`, `rmp` and `pull`. */
import type { Command } from 'commander'
import { messageOf, QuorateError } from '../base/errors.js'
import { GrpcError, grpcCode } from '../base/node/grpc/status.js'
import { escapeLine } from '../base/terminal-text.js'
import { withExamples } from '../component-base/help-examples.js'
import type { CriClient } from '../kubelet/runtimes/cri/api/client.js'
import { containerState, sandboxState } from '../kubelet/runtimes/cri/api/types.js'
import { findContainer, findPod, withRuntime } from './runtime.js'
import { wholeNumber } from './whole-number.js'

interface Flags {
  readonly force?: true
  readonly timeout?: number
}

/** Changes one object and returns the lines to print. */
type Change = (client: CriClient, target: string, flags: Flags) => Promise<readonly string[]>

export function addChanges(crictl: Command): void {
  const add = (name: string, description: string, change: Change, example: readonly [args: string, comment: string]): Command => {
    const command: Command = crictl
      .command(name)
      .description(description)
      .action((targets: string | string[], flags: Flags) =>
        withRuntime(command, async (client) => {
          for (const target of [targets].flat()) for (const line of await change(client, target, flags)) console.log(escapeLine(line))
        }),
      )
    return withExamples(command, [[`quorate crictl ${name} ${example[0]}`, example[1]]])
  }
  const ids = ['<id...>', 'IDs or ID prefixes'] as const
  add('stop', 'Stop containers', stopContainer, ['3e025dd50a72d', 'Stop a container, which the kubelet may then restart'])
    .argument(...ids)
    .option('-t, --timeout <seconds>', 'Seconds to wait before killing the container (default: 0)', wholeNumber)
  add('rm', 'Remove containers', removeContainer, ['3e025dd50a72d', 'Remove a container that has exited'])
    .argument(...ids)
    .option('-f, --force', 'Also remove running containers')
  add('stopp', 'Stop pod sandboxes and their containers', stopPod, ['926f1b5a1d33a', 'Stop a pod sandbox']).argument(...ids)
  add('rmp', 'Remove pod sandboxes and their containers', removePod, ['926f1b5a1d33a', 'Remove a stopped pod sandbox'])
    .argument(...ids)
    .option('-f, --force', 'Also remove running pod sandboxes')
  add('pull', 'Pull an image without credentials', pullImage, ['busybox:1.36', 'Pull an image']).argument('<image>', 'Name of the image')
}

const stopContainer: Change = async (client, prefix, { timeout = 0 }) => {
  await client.stopContainer((await findContainer(client, prefix)).id, timeout)
  return [prefix]
}

const removeContainer: Change = async (client, prefix, { force }) => {
  const { id, state } = await findContainer(client, prefix)
  if (state === containerState.running) {
    if (!force) throw stillRunning(`container ${prefix}`, 'stop')
    await client.stopContainer(id, 0)
  }
  await client.removeContainer(id)
  return [prefix]
}

const stopPod: Change = async (client, prefix) => {
  await client.stopPodSandbox((await findPod(client, prefix)).id)
  return [`Stopped sandbox ${prefix}`]
}

const removePod: Change = async (client, prefix, { force }) => {
  const { id, state = sandboxState.ready } = await findPod(client, prefix)
  if (state === sandboxState.ready && !force) throw stillRunning(`pod sandbox ${prefix}`, 'stopp')
  // Stopping also releases the address of a sandbox whose process has already exited.
  await client.stopPodSandbox(id)
  await client.removePodSandbox(id)
  return [`Removed sandbox ${prefix}`]
}

const pullImage: Change = async (client, image) => {
  try {
    return [`Image is up to date for ${await client.pullImage(image)}`]
  } catch (error) {
    if (error instanceof GrpcError && error.code === grpcCode.unavailable) throw error
    throw new QuorateError('PullFailed', `cannot pull ${image}: ${messageOf(error)}`, {
      remedy: "Check the image's name, and that this host can reach its registry.",
      cause: error,
    })
  }
}

function stillRunning(object: string, stop: string): QuorateError {
  return new QuorateError('BadUsage', `cannot remove ${object}: it is running`, {
    remedy: `Stop it first with \`crictl ${stop}\`, or pass --force.`,
  })
}
