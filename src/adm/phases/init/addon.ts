import type { UnknownObject } from '../../../api/object.js'
import { dnsManifests } from '../../../dns/manifests.js'
import { kubeProxyManifests } from '../../../proxy/manifests.js'
import { networkManifests } from '../../../network/manifests.js'
import { nativeImage, nativeTag } from '../../../manifests/images.js'
import { defaultBackend } from '../../config/network.js'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { clusterUrl } from '../../kubeconfigs/kubeconfigs.js'
import { ensureObjects } from '../../objects/ensure.js'
import { installedBackend } from '../../objects/network-backend.js'
import { joinCommand } from '../../tokens/join-command.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext, patched } from './context.js'

export const addonPhase: Phase<InitContext> = {
  name: 'addon',
  description: 'Install the CoreDNS, kube-proxy and pod network addons',
  phases: [
    {
      name: 'coredns',
      description: 'Install CoreDNS',
      when: ({ cluster }) => cluster.dns.disabled !== true,
      async run(context) {
        const { client, say } = context
        await ensureObjects(await client(), dnsObjects(context))
        say('[addons] Applied essential addon: CoreDNS')
      },
    },
    {
      name: 'kube-proxy',
      description: 'Install kube-proxy',
      when: ({ cluster }) => cluster.proxy.disabled !== true,
      async run(context) {
        const { client, cluster, say, kubeProxy } = context
        const server = serverOfNodes(context)
        const objects = kubeProxyManifests({
          image: nativeImage('kube-proxy'),
          server,
          clusterCidr: cluster.networking.podSubnet ?? '',
          config: kubeProxy ?? {},
        })
        await ensureObjects(
          await client(),
          objects.map((object) => (object.kind === 'DaemonSet' ? patched(context, 'kubeproxydaemonset', object) : object)),
        )
        say('[addons] Applied essential addon: kube-proxy')
      },
    },
    {
      // kubeadm leaves this to the administrator. Ours steps back where another configuration is in /etc/cni/net.d.
      name: 'network',
      description: 'Install the built-in pod network',
      when: ({ cluster }) => cluster.networking.podSubnet !== undefined,
      async run(context) {
        const { network, say } = context
        const client = await context.client()
        const backend = network?.backend ?? (await installedBackend(client)) ?? defaultBackend
        await ensureObjects(client, networkManifests({ image: nativeImage('network'), server: serverOfNodes(context), backend }))
        say('[addons] Applied addon: pod network')
        say(`[addons] The pod network uses the ${backend} backend`)
      },
    },
  ],
}

/** The objects of cluster DNS, with the administrator's patches. `replicas`: how many there are to be; dnsManifests' own number without it. */
export function dnsObjects(context: InitContext, replicas?: number): readonly UnknownObject[] {
  const { serviceSubnet, dnsDomain } = context.cluster.networking
  const objects = dnsManifests({ serviceSubnet, dnsDomain, tag: nativeTag, ...(replicas === undefined ? {} : { replicas }) })
  return objects.map((object) => (object.kind === 'Deployment' ? patched(context, 'corednsdeployment', object) : object))
}

/** How every node reaches the API without Services. */
function serverOfNodes({ cluster, init, endpoint }: InitContext): string {
  return endpoint?.nodeLoadBalancer ? loadBalancerUrl : clusterUrl(cluster, init.localAPIEndpoint)
}

/** The addon alone is not enough for the built-in network: kube-controller-manager and kube-proxy also need the pod CIDR. */
const podNetworkNeeded = `
This cluster still needs a pod network. Until it has one, nodes stay NotReady and CoreDNS does not start.
To use the built-in pod network, run "quorate reset", then run "quorate init" again with --pod-network-cidr 10.244.0.0/16
(or set networking.podSubnet in the configuration file). To use another one, install an addon from:

  https://kubernetes.io/docs/concepts/cluster-administration/addons/
`

export const showJoinCommandPhase: Phase<InitContext> = {
  name: 'show-join-command',
  description: 'Show the join commands for control plane and worker nodes',
  would: () => 'print the commands for joining other nodes',
  run(context) {
    const { say, cluster, init, withheld } = context
    const shown = (value: string | undefined, isWithheld = false) => (value && isWithheld ? '<value withheld>' : value)
    const joinToken = shown(context.joinToken, withheld?.token)
    const certificateKey = shown(context.certificateKey, withheld?.certificateKey)
    const endpoint = new URL(clusterUrl(cluster, init.localAPIEndpoint)).host
    const caPem = certificatesOf(context).pemOf('ca')
    const command = (key?: string) => joinCommand({ endpoint, token: joinToken ?? '<token>', caPem, certificateKey: key })
    say(`
Your Kubernetes control-plane has initialized successfully!

To start using your cluster, you need to run the following as a regular user:

  mkdir -p $HOME/.kube
  sudo cp -i /etc/kubernetes/admin.conf $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

Alternatively, if you are the root user, you can run:

  export KUBECONFIG=/etc/kubernetes/admin.conf
${cluster.networking.podSubnet === undefined ? podNetworkNeeded : ''}${
  certificateKey
    ? `
You can now join any number of control-plane nodes running the following command on each as root:

  ${command(certificateKey)}

Keep the certificate key secret: it decrypts the CA keys of the cluster.
The uploaded certificates are deleted after two hours. To upload them again, run:

  quorate init phase upload-certs --upload-certs
`
    : ''
}
Then you can join any number of worker nodes by running the following on each as root:

  ${command()}
`)
  },
}
