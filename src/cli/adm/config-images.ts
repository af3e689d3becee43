/** `quorate config images` lists and pulls the control plane images. */
import type { Command } from 'commander'
import { clusterDefaults } from '../../adm/config/defaults.js'
import { type ConfigSource, loadInit } from '../../adm/config/load.js'
import { imagesOf, isBuiltInImage, pullImages } from '../../adm/images/images.js'
import { socketPath } from '../../adm/machine/cri-socket.js'
import { machineFacts } from '../../adm/machine/facts.js'
import { type InspectedRuntime, inspectRuntime } from '../../adm/machine/runtime-settings.js'
import { imagesOutput } from '../../adm/output/objects.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { warning } from '../../base/warning.js'
import { withExamples } from '../../component-base/help-examples.js'
import { chosenCriSocket, criSocketOption } from './cri-socket.js'
import { configOption, configSource, defined, featureGatesOption, addIgnoredOptions } from './options.js'
import { formatOption, objectsText, type OutputFormat, printWarning } from './output.js'

interface ImagesFlags {
  readonly config?: string
  readonly featureGates?: Readonly<Record<string, boolean>>
  readonly imageRepository?: string
  readonly kubernetesVersion?: string
  readonly criSocket?: string
  readonly output?: OutputFormat
}

export function addConfigImages(config: Command): void {
  const images = config.command('images').description('List or pull the container images that the control plane uses')
  const listing = withFlags(images.command('list').description('List the images that the control plane uses'))
    .addOption(formatOption())
    .action(list)
  withExamples(listing, [
    ['quorate config images list', 'List the default images'],
    ['quorate config images list --config kubeadm.yaml', 'List the images for a configuration file'],
  ])
  const pulling = withFlags(images.command('pull').description('Pull the images that are not built into Quorate')).action(pull)
  withExamples(pulling, [['quorate config images pull --config kubeadm.yaml', 'Pull the images before you run "quorate init"']])
}

function withFlags(command: Command): Command {
  return addIgnoredOptions(command, '--kubeconfig <file>')
    .addOption(configOption())
    .addOption(featureGatesOption())
    .addOption(criSocketOption())
    .option(
      '--image-repository <repository>',
      'Container registry for the control plane images (default: run the components built into Quorate)',
    )
    .option('--kubernetes-version <version>', `Kubernetes version of the control plane (default: ${clusterDefaults.kubernetesVersion})`)
}

function sourceOf({ config, featureGates, imageRepository, kubernetesVersion, criSocket }: ImagesFlags): ConfigSource {
  const cluster = defined({ featureGates, imageRepository, kubernetesVersion })
  return configSource(config, { cluster, init: { nodeRegistration: defined({ criSocket }) } })
}

/** Returns the runtime's sandbox image. Without one, it warns on stderr, so that scripts can still read the output. */
function sandboxOf(runtime: InspectedRuntime | undefined, criSocket: string): { image: string; isPresent: boolean } | undefined {
  if (runtime?.sandboxImage !== undefined) return { image: runtime.sandboxImage, isPresent: runtime.hasSandboxImage }
  const reason = runtime
    ? 'the container runtime does not report it. Look it up in the configuration of the runtime.'
    : `cannot query the container runtime at ${criSocket}. To include it, run this command as root on a node, or pass --cri-socket.`
  const builtIn = { changesNoResult: 'the runtime pulls the image when it needs it, or else the kubelet imports a built-in one' }
  printWarning(warning(`the sandbox (pause) image is not included: ${reason}`, builtIn))
  return undefined
}

async function list(flags: ImagesFlags): Promise<void> {
  const source = sourceOf(flags)
  // As in kubeadm, a list needs no choice between several runtimes.
  const criSocket = await chosenCriSocket(flags, source, 'InitConfiguration').catch(() => undefined)
  const { init, cluster, warnings } = loadInit(source, { ...machineFacts(), criSocket })
  warnings.forEach(printWarning)
  const endpoint = init.nodeRegistration.criSocket
  const sandbox = sandboxOf(await inspectRuntime(socketPath(endpoint)).catch(() => undefined), endpoint)
  const images = [...imagesOf(cluster), ...(sandbox ? [sandbox.image] : [])]
  const { output = 'text' } = flags
  process.stdout.write(output === 'text' ? `${images.join('\n')}\n` : objectsText([imagesOutput(images)], output))
}

async function pull(flags: ImagesFlags): Promise<void> {
  const source = sourceOf(flags)
  const criSocket = await chosenCriSocket(flags, source, 'InitConfiguration')
  const { init, cluster, warnings } = loadInit(source, { ...machineFacts(), criSocket })
  warnings.forEach(printWarning)
  const endpoint = init.nodeRegistration.criSocket
  const runtime = await inspectRuntime(socketPath(endpoint)).catch((error: unknown) => {
    throw new QuorateError('PullFailed', `cannot pull images with the container runtime at ${endpoint}: ${messageOf(error)}`, {
      remedy: 'Start the runtime and run this command as root, or specify a different socket with --cri-socket.',
      cause: error,
    })
  })
  const images = imagesOf(cluster)
  for (const image of images.filter(isBuiltInImage)) console.log(`[config/images] ${image} is built into Quorate`)
  const others = images.filter((image) => !isBuiltInImage(image))
  const sandbox = sandboxOf(runtime, endpoint)
  // An imported sandbox image may have no registry to pull from.
  if (sandbox?.isPresent) console.log(`[config/images] ${sandbox.image} is already on this host`)
  else if (sandbox) others.push(sandbox.image)
  await pullImages(others, endpoint, realClock(), (image) => console.log(`[config/images] Pulled ${image}`))
}
