/** Gives an upstream control plane Quorate's virtual IP, because kubeadm leaves the control plane endpoint to the administrator. */
import { virtualIpPod } from '../../../../adm/endpoint/manifests.js'
import { endpointObjects } from '../../../../adm/endpoint/objects.js'
import { manifestDirectory } from '../../../../adm/manifests/manifests.js'
import { writeYaml } from '../../../../api/codec/yaml/write-yaml.js'
import { QuorateError } from '../../../../base/errors.js'
import { pollUntil } from '../../../../base/poll.js'
import { slowMachineHint } from '../../../../base/timeout-scale.js'
import { findInterface, virtualIpOf } from '../addresses.js'
import type { DistributionLab } from '../distribution.js'
import type { Host } from '../driver.js'
import { addOnImage } from './images.js'

const takeoverTimeoutMs = 120_000
const pollMs = 500

/**
 * Runs `init` while the host has the virtual IP, and then hands the address to the static pod. kubeadm connects through the address
 * before any API server is ready, and the pod would not take it until then.
 */
export async function withInitialAddress<T>(lab: DistributionLab, host: Host, init: () => Promise<T>, signal: AbortSignal): Promise<T> {
  const virtualIp = virtualIpOf(lab.state)
  const address = `${virtualIp}/32`
  await host.must(['sh', '-ec', `${findInterface('IP')}; ip address replace "$1" dev "$interface"`, 'sh', address], {
    env: { IP: host.ip },
  })
  const result = await init()
  const objects = endpointObjects({ virtualIP: virtualIp }).map((object) => writeYaml(object))
  await host.must(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'apply', '--filename=-'], { stdin: objects.join('---\n'), signal })
  await startVirtualIp(lab, host)
  // The pod's address has a limited lifetime, which ip calls dynamic.
  const isHeld = async () => (await host.must(['ip', 'address', 'show', 'dynamic', 'to', address])) !== ''
  if (await pollUntil({ clock: lab.context.clock, timeoutMs: takeoverTimeoutMs, intervalMs: pollMs, signal }, isHeld)) return result
  throw new QuorateError('EndpointUnreachable', `the static pod on ${host.name} did not take over the virtual IP ${virtualIp}`, {
    remedy: `Run \`${lab.command(`logs quorate-virtual-ip/${host.name}`)}\` to see its log. ${slowMachineHint}`,
  })
}

export async function startVirtualIp({ state }: DistributionLab, host: Host): Promise<void> {
  const pod = virtualIpPod({ address: virtualIpOf(state), caFile: '/etc/kubernetes/pki/ca.crt', nodeName: host.name, image: addOnImage })
  // The kubelet would also run a temporary file in its manifest directory.
  const staged = `/etc/kubernetes/${pod.metadata.name}.yaml`
  await host.write(staged, writeYaml(pod))
  await host.must(['mv', staged, manifestDirectory])
}
