/** Upstream's side: kubeadm on empty hosts, behind keepalived and HAProxy. No component of Quorate runs in it. */
import { writeYaml } from '../../src/api/codec/yaml/write-yaml.js'
import { sharedDiskSettings } from '../../src/adm/kubelet/shared-disk.js'
import { virtualIpOf } from '../../src/local/providers/hosts/addresses.js'
import type { Host } from '../../src/local/providers/hosts/driver.js'
import { kubeadmApi } from '../../src/local/providers/hosts/kubeadm-config.js'
import type { Lab } from '../../src/local/providers/hosts/lab.js'
import { balancerPort, checkBalancers, startBalancer } from './load-balancer.js'
import type { Side } from './side.js'

const configFile = '/root/kubeadm.yaml'

async function kubeadm(host: Host, args: readonly string[], documents: readonly object[], signal: AbortSignal): Promise<string> {
  console.error(`Running kubeadm ${args[0]} on ${host.name}`)
  await host.write(configFile, documents.map((document) => writeYaml(document)).join('---\n'))
  const flags = [`--config=${configFile}`, '--ignore-preflight-errors=NumCPU,Mem,SystemVerification']
  return host.must(['kubeadm', ...args, ...flags], { signal, timeoutMs: 300_000 })
}

async function install(lab: Lab, signal: AbortSignal): Promise<void> {
  const first = lab.host('cp-1')
  const endpoint = `${virtualIpOf(lab.state)}:${balancerPort}`
  await Promise.all(lab.hosts().map((host) => startBalancer(lab, host)))
  const certificateKey = (await first.must(['kubeadm', 'certs', 'certificate-key'])).trim()
  const init = [
    { apiVersion: kubeadmApi, kind: 'InitConfiguration', certificateKey },
    {
      apiVersion: kubeadmApi,
      kind: 'ClusterConfiguration',
      kubernetesVersion: lab.state.settings?.upstream?.version,
      controlPlaneEndpoint: endpoint,
      dns: { disabled: true },
    },
    { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', ...sharedDiskSettings },
  ]
  const printed = await kubeadm(first, ['init', '--upload-certs'], init, signal)
  const [, token, hash] = /--token (\S+)[\s\\]+--discovery-token-ca-cert-hash (\S+)/.exec(printed) ?? []
  const join = {
    apiVersion: kubeadmApi,
    kind: 'JoinConfiguration',
    discovery: { bootstrapToken: { apiServerEndpoint: endpoint, token, caCertHashes: [hash] } },
    controlPlane: { certificateKey },
  }
  for (const host of lab.hosts().slice(1)) await kubeadm(host, ['join'], [join], signal)
}

/** Returns the side that runs the binaries in a directory. */
export function upstreamSide(directory: string): Side {
  const flags = ['--distribution=upstream', `--kubernetes-dir=${directory}`, '--no-init', '--control-planes=3', '--workers=0']
  return { port: balancerPort, flags, install, checkSettled: checkBalancers }
}
