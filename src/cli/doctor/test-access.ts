/** The access that `quorate e2e` and `quorate doctor --probe` need to run test pods. */
import { InvalidArgumentError, Option } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { accessWebSockets } from '../../client/kubeconfig/connect.js'
import type { ContextAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import type { LocalContext } from '../../local/context.js'
import { demoImage } from '../../manifests/images.js'
import { webSocketExec } from '../../test-pods/exec.js'
import type { TestAccess } from '../../test-pods/scratch.js'
import { publicImage } from '../../test-pods/test-nodes.js'
import { clientOf, connectionDeps } from './target.js'

export function imageOption(): Option {
  const description = `BusyBox image for the test pods (default: ${demoImage} if the nodes have it, otherwise ${publicImage})`
  return new Option('--image <image>', description).argParser((text) => {
    if (!/^\S+$/.test(text)) throw new InvalidArgumentError('Specify an image name such as busybox:1.36.')
    return text
  })
}

/** Calls `work`, and turns SIGINT and SIGTERM into its signal so that it can clean up. A second one exits immediately. */
export async function withTestAccess<T>(
  context: LocalContext,
  access: ContextAccess,
  image: string | undefined,
  work: (test: TestAccess) => Promise<T>,
): Promise<T> {
  const deps = connectionDeps(context)
  const client = clientOf(context, access, 'quorate-e2e')
  const interrupted = new AbortController()
  const { signal } = interrupted
  const interrupt = () => {
    if (signal.aborted) process.exit(130)
    console.error('\nCleaning up. Interrupt again to exit immediately.')
    interrupted.abort(new QuorateError('Interrupted', 'the test was interrupted'))
  }
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt)
  try {
    return await work({
      client,
      exec: webSocketExec(accessWebSockets(access, deps)),
      clock: deps.clock,
      random: deps.random,
      signal,
      image,
    })
  } finally {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
    if (signal.aborted) process.exitCode = 130
    await client.close()
  }
}
