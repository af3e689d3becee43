/**
 * Routes the loopback range of a local cluster's LoadBalancers out of a pod, to the node's kube-proxy. Otherwise, a pod that calls such an
 * address reaches itself. The route covers the whole range, so it is right for Services that are created or deleted later.
 */
import { runProgram } from '../../../base/node/run-program.js'
import { scaled } from '../../../base/timeout-scale.js'
import { listedRange, listRangeArguments } from '../../../manifests/load-balancer-range.js'
import type { CriClient } from './api/client.js'

interface SandboxInfo {
  readonly runtimeSpec?: { readonly linux?: { readonly namespaces?: readonly { readonly type: string; readonly path?: string }[] } }
}

const timeoutMs = 30_000

/**
 * Runs in the pod's network namespace, with the range as $1 and the guard's rules as $2. The kernel accepts a reply from a loopback address
 * only with route_localnet. A pod without an IPv4 gateway cannot reach the range, and gets an error.
 */
const script = `range=$1 guard=$2
read -r _ via gateway _ device _ << END
$(ip -4 route show default)
END
if [ "$via" != via ]; then exec ip route replace unreachable "$range" table local; fi
ip route replace "$range" via "$gateway" dev "$device" onlink table local
nft "$guard"
echo 1 > "/proc/sys/net/ipv4/conf/$device/route_localnet"`

/** Returns the rules that keep route_localnet from opening the pod's loopback addresses to its neighbors (CVE-2020-8558). */
function guardRules(range: string): string {
  return `table ip quorate-load-balancers {
chain loopback-guard {
type filter hook prerouting priority -300
iifname "lo" accept
ip daddr 127.0.0.0/8 drop
ip saddr 127.0.0.0/8 ip saddr != ${range} drop
}
}`
}

/** Adds the route to a sandbox that has its own network namespace. It does nothing on a node without such a range. */
export async function routeLoadBalancers(client: Pick<CriClient, 'inspectPodSandbox'>, sandboxId: string): Promise<void> {
  const range = await nodeRange()
  if (range === undefined) return
  const { info } = await client.inspectPodSandbox(sandboxId)
  const { runtimeSpec }: SandboxInfo = JSON.parse(info.info || '{}')
  const path = runtimeSpec?.linux?.namespaces?.find(({ type }) => type === 'network')?.path
  if (!path) throw new Error("the container runtime does not report the pod's network namespace")
  await routeRangeOut(path, range)
}

/** Adds the route to the network namespace at this path. */
export async function routeRangeOut(namespace: string, range: string): Promise<void> {
  const argv = [`--net=${namespace}`, 'sh', '-ec', script, 'sh', range, guardRules(range)]
  await runProgram('nsenter', argv, { timeout: scaled(timeoutMs) }).catch((error: Error & { stderr?: string }) => {
    // The error's own message repeats the whole script.
    throw new Error(error.stderr?.trim() || error.message, { cause: error })
  })
}

async function nodeRange(): Promise<string | undefined> {
  try {
    return listedRange((await runProgram('ip', listRangeArguments, { timeout: scaled(timeoutMs) })).stdout)
  } catch (error) {
    // The nodes of a local cluster have iproute2, but other hosts may not.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
