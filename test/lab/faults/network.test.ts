/** Breaks the network of a lab. SELinux cannot be enabled in a lab, so a unit test covers its error message. */
import { expect, it } from 'vitest'
import { resources } from '../../../src/client/resources.js'
import type { DrillContext } from '../../../src/drills/drill.js'
import { editFile, saveFile, writeFile } from '../../../src/drills/hosts/host-files.js'
import { addCniFile, couriers, lockers, engraving } from '../../../src/drills/hosts/network/cni.js'
import { brands, corefileFault, currencies, wholesale } from '../../../src/drills/hosts/network/dns.js'
import { depot, terminals, popups } from '../../../src/drills/hosts/network/forwarding.js'
import { type Breakage, networkFault } from '../../../src/drills/hosts/network/network-fault.js'
import { deleteObject, editConfig, patchObject, replacePods } from '../../../src/drills/hosts/network/system-objects.js'
import type { TestLab } from './lab.js'
import { describeLab, type FaultCase, testFaults } from './matrix.js'

const broken = (apply: Breakage['apply'], more: Omit<Breakage, 'apply'> = {}) => networkFault({ apply, ...more })
const scripted = (script: string, undoScript: string) => broken(({ cluster }, node) => cluster.node(node).shell(script), { undoScript })
const proxyConfig = (key: string, from: string | RegExp, to: string) =>
  broken((context) => editConfig(context, 'kube-proxy', key, (text) => text.replace(from, to)), { restarts: 'kube-proxy' })
const patchPods = (context: DrillContext, name: string, spec: object) =>
  patchObject(context, 'daemonSets', name, { spec: { template: { spec } } })

/** Repairs a syntax error as a user would in `kubectl edit`. */
const edited = (name: string, workload: string, script: string) => (lab: TestLab) =>
  lab.paste(
    `KUBE_EDITOR="sed -i ${script}" kubectl edit configmap ${name} -n kube-system && kubectl rollout restart ${workload} -n kube-system`,
  )

/** The doctor's repair adds a binding of its own. */
function withoutBinding(name: string, account: string, restarts: Breakage['restarts']) {
  const apply = async (context: DrillContext) => {
    await context.client.raw({ method: 'DELETE', path: `/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/kube-system:${account}` })
    await deleteObject(context, 'clusterRoleBindings', name)
  }
  return broken(apply, { restarts })
}

function kubeletSetting(change: (text: string) => string, before?: Breakage['apply'], restarts?: Breakage['restarts']) {
  const apply = async (context: DrillContext, node: string) => {
    await before?.(context, node)
    await editFile(context, node, '/var/lib/kubelet/config.yaml', change)
    await context.cluster.node(node).shell('systemctl restart kubelet')
  }
  return broken(apply, { undoScript: 'systemctl restart kubelet', restarts })
}

const dns: readonly FaultCase[] = [
  { name: 'an unknown CoreDNS plugin', fault: brands, cause: /Corefile .* unknown plugin "kubernets"/ },
  { name: 'a Corefile that forwards to itself', fault: currencies, cause: /forwarding loop: it forwards to 127.0.0.1/ },
  { name: 'a wrong DNS selector', fault: wholesale, cause: /kube-dns selects k8s-app=coredns/ },
  {
    name: 'a Corefile that does not parse',
    fault: corefileFault((text) => text.replace('loadbalance', 'loadbalance {')),
    cause: /Corefile .* is invalid: line 1/,
    repair: edited('coredns', 'deployment/coredns', "'s/loadbalance {/loadbalance/'"),
  },
  {
    name: 'no kubernetes plugin',
    fault: corefileFault((text) => text.replace(/ +kubernetes [^}]*}\n/, '')),
    cause: /lacks the kubernetes plugin/,
  },
  {
    name: 'a wrong cluster domain',
    fault: corefileFault((text) => text.replace('kubernetes cluster.local', 'kubernetes shop.internal')),
    cause: /serves shop.internal, but the cluster domain is cluster.local/,
  },
  {
    name: 'CoreDNS scaled to zero',
    fault: broken((context) => patchObject(context, 'deployments', 'coredns', { spec: { replicas: 0 } })),
    cause: /scaled to 0/,
  },
  { name: 'CoreDNS deleted', fault: broken((context) => deleteObject(context, 'deployments', 'coredns')), cause: /coredns does not exist/ },
  {
    name: 'a wrong DNS targetPort',
    fault: broken((context) =>
      patchObject(context, 'services', 'kube-dns', { spec: { ports: [{ port: 53, protocol: 'UDP', targetPort: 5353 }] } }),
    ),
    cause: /has targetPort 5353/,
  },
  {
    name: 'a DNS Service with another cluster IP',
    fault: broken(async (context) => {
      const { metadata, spec } = await deleteObject(context, 'services', 'kube-dns')
      await context.client
        .resource(resources.services)
        .create({ metadata, spec: { ...spec, clusterIP: '10.96.0.53', clusterIPs: undefined } })
    }),
    cause: /cluster IP 10.96.0.53, but the kubelets' clusterDNS is 10.96.0.10/,
  },
  {
    name: 'a wrong clusterDNS on one kubelet',
    fault: kubeletSetting((text) => text.replace('10.96.0.10', '10.96.0.99')),
    cause: /clusterDNS of the kubelet on Node worker-1 is 10.96.0.99/,
  },
  {
    name: 'CoreDNS without RBAC',
    fault: withoutBinding('system:coredns', 'coredns', 'kube-dns'),
    cause: /coredns cannot list services: no ClusterRoleBinding/,
  },
  {
    name: 'CoreDNS without NET_BIND_SERVICE',
    fault: broken((context) => {
      // A lab's containerd lets every process bind port 53, unlike containerd 1.x by default.
      const spec = {
        securityContext: { sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '1024' }] },
        containers: [{ name: 'coredns', securityContext: { capabilities: { add: [] } } }],
      }
      return patchObject(context, 'deployments', 'coredns', {
        spec: { strategy: { rollingUpdate: { maxUnavailable: '100%' } }, template: { spec } },
      })
    }),
    cause: /drops the NET_BIND_SERVICE capability/,
  },
  {
    name: 'a resolv.conf with a loopback address',
    sampleOf: 'host-resolver',
    fault: kubeletSetting(
      (text) => `${text}resolvConf: /etc/resolv.stub\n`,
      async (context, node) => {
        await writeFile(context, node, '/etc/resolv.stub', 'nameserver 127.0.0.1\n')
        const template = { spec: { nodeSelector: { 'kubernetes.io/hostname': node } } }
        await patchObject(context, 'deployments', 'coredns', {
          spec: { strategy: { rollingUpdate: { maxUnavailable: '100%' } }, template },
        })
      },
      'kube-dns',
    ),
    cause: /resolv.stub on worker-1 names the DNS server 127.0.0.1/,
  },
]

const proxy: readonly FaultCase[] = [
  { name: 'a wrong --config of kube-proxy', fault: popups, cause: /--config of DaemonSet kube-system\/kube-proxy is .*proxy.yaml/ },
  {
    name: 'the kube-proxy ConfigMap deleted',
    fault: broken((context) => deleteObject(context, 'configMaps', 'kube-proxy'), { restarts: 'kube-proxy' }),
    cause: /mounts ConfigMap kube-proxy, which does not exist/,
  },
  {
    name: 'a kube-proxy configuration that does not parse',
    fault: proxyConfig('config.conf', 'portRange: ', 'portRange: ['),
    cause: /config.conf in ConfigMap kube-system\/kube-proxy is invalid/,
    repair: edited('kube-proxy', 'daemonset/kube-proxy', "'s/portRange: ./portRange: /'"),
  },
  {
    name: 'a wrong server for kube-proxy',
    fault: proxyConfig('kubeconfig.conf', ':6443', ':6444'),
    cause: /names the server https:.*:6444/,
  },
  { name: 'an invalid proxy mode', fault: proxyConfig('config.conf', 'mode: iptables', 'mode: userspace'), cause: /mode "userspace"/ },
  { name: 'an invalid clusterCIDR', fault: proxyConfig('config.conf', '10.244.0.0/16', '10.244.0.0'), cause: /clusterCIDR "10.244.0.0"/ },
  {
    name: 'kube-proxy without RBAC',
    fault: withoutBinding('kubeadm:node-proxier', 'kube-proxy', 'kube-proxy'),
    cause: /kube-proxy cannot list services/,
  },
  {
    name: 'kube-proxy deleted',
    fault: broken((context) => deleteObject(context, 'daemonSets', 'kube-proxy')),
    cause: /kube-proxy does not exist/,
  },
  {
    name: 'kube-proxy on too few nodes',
    fault: broken((context) => patchPods(context, 'kube-proxy', { nodeSelector: { 'node-role.kubernetes.io/control-plane': '' } })),
    cause: /kube-proxy does not run on 2 nodes .*nodeSelector/,
  },
  {
    name: 'an unprivileged kube-proxy',
    fault: broken(
      (context) => patchPods(context, 'kube-proxy', { containers: [{ name: 'kube-proxy', securityContext: { privileged: false } }] }),
      {
        restarts: 'kube-proxy',
      },
    ),
    cause: /kube-proxy cannot change the node's network/,
  },
]

const plugin = (name: string) => `$(sed -n 's/.*bin_dir = "\\(.*\\)"/\\1/p' /etc/containerd/config.toml)/${name}`
const cniFile = (name: string, text: string) =>
  broken((context, node) => addCniFile(context, node, `/etc/cni/net.d/${name}`, text), { restarts: 'quorate-network' })
const dropping = (hook: string, match: string) =>
  scripted(
    `nft 'add table inet baseline; add chain inet baseline guard { type filter hook ${hook} priority 0; }; add rule inet baseline guard ${match} drop'`,
    'nft delete table inet baseline',
  )

/** The agent rewrites its own file and routes, so those faults last only without the agent or under another file name. */
const podNetwork: readonly FaultCase[] = [
  {
    name: 'a stray CNI configuration',
    sampleOf: 'host-cni',
    fault: couriers,
    cause: /stray CNI configuration .*05-trial.conflist on worker-1/,
  },
  { name: 'a wrong bin_dir', fault: engraving, cause: /bin_dir of containerd on worker-1 is \/usr\/local\/cni\/bin/ },
  { name: 'exhausted pod addresses', fault: lockers, cause: /pod addresses of worker-1 are exhausted/ },
  { name: 'no IP forwarding', sampleOf: 'host-sysctls', fault: depot, cause: /net.ipv4.ip_forward is 0 on worker-1/ },
  { name: 'no bridge netfilter', fault: terminals, cause: /bridge-nf-call-iptables is 0 on worker-1/ },
  {
    name: 'a CNI configuration that does not parse',
    fault: cniFile('09-quorate.conflist', '{"name": "quorate",'),
    cause: /09-quorate.conflist on worker-1 is invalid/,
  },
  {
    name: 'an unknown CNI plugin type',
    fault: broken(
      async (context, node) => {
        const text = await context.cluster.node(node).shell('cat /etc/cni/net.d/10-quorate.conflist')
        await addCniFile(context, node, '/etc/cni/net.d/09-quorate.conflist', text.replace('"portmap"', '"portmaps"'))
      },
      { restarts: 'quorate-network' },
    ),
    cause: /unknown CNI plugin type "portmaps"/,
    repair: (lab) => lab.paste('quorate ssh worker-1 -c faults -- rm /etc/cni/net.d/09-quorate.conflist'),
  },
  {
    name: 'no CNI configuration in conf_dir',
    fault: broken(
      async (context, node) => {
        await editFile(context, node, '/etc/containerd/config.toml', (text) => text.replace('/etc/cni/net.d', '/etc/cni/conf.d'))
        await saveFile(context, node, '/etc/cni/conf.d')
        await context.cluster.node(node).shell('systemctl restart containerd')
      },
      { undoScript: 'systemctl restart containerd' },
    ),
    cause: /conf_dir of containerd on worker-1/,
  },
  {
    name: 'a missing CNI binary',
    fault: scripted(`mv ${plugin('bridge')} ${plugin('bridge.bak')}`, `mv ${plugin('bridge.bak')} ${plugin('bridge')}`),
    cause: /CNI plugin bridge is missing/,
  },
  {
    name: 'a CNI binary that is not executable',
    fault: scripted(`chmod 644 ${plugin('host-local')}`, `chmod 755 ${plugin('host-local')}`),
    cause: /host-local on worker-1 is not executable/,
  },
  {
    name: 'a node without the network agent, its configuration and its routes',
    fault: broken(async (context, node) => {
      await patchPods(context, 'quorate-network', { nodeSelector: { 'node-role.kubernetes.io/control-plane': '' } })
      await replacePods(context, 'quorate-network')
      await context.cluster.node(node).shell('rm /etc/cni/net.d/*; ip route flush dev quorate.1')
    }),
    cause: /quorate-network does not run on 2 nodes/,
  },
  {
    name: 'a route that diverts pod traffic',
    sampleOf: 'host-routes',
    fault: broken(
      async ({ client, cluster }, node) => {
        const { spec } = await client.resource(resources.nodes).get('', 'worker-2')
        await cluster.node(node).shell(`ip route add blackhole ${spec?.podCIDR?.replace('/24', '/25')}`)
      },
      { undoScript: 'ip route flush type blackhole' },
    ),
    cause: /route "blackhole .*" on worker-1 diverts the traffic for the pods of Node worker-2/,
  },
  {
    name: 'a firewall in front of the kubelet',
    fault: dropping('input', 'tcp dport 10250'),
    cause: /firewall on worker-1 drops connections to the kubelet's port 10250/,
  },
  {
    name: 'a firewall in front of the overlay',
    sampleOf: 'host-firewall',
    fault: dropping('input', 'udp dport 8472'),
    cause: /firewall on worker-1 drops .* VXLAN traffic on port 8472/,
  },
  {
    name: 'a firewall in front of cluster DNS',
    fault: dropping('forward', 'th dport 53'),
    cause: /firewall on worker-1 drops the DNS queries of pods on port 53/,
  },
  {
    name: 'a firewall that forwards nothing',
    fault: scripted('iptables -P FORWARD DROP', 'iptables -P FORWARD ACCEPT; iptables -F FORWARD'),
    cause: /firewall on worker-1 drops forwarded traffic .* DROP policy/,
  },
]

describeLab('network faults', ['--control-planes=1', '--workers=2'], (lab) => {
  testFaults(lab, [...dns, ...proxy, ...podNetwork])

  it('rejects a repair that does not survive a reboot', async () => {
    const context = await lab().inject(depot)
    await context.cluster.node('worker-1').shell('sysctl -w net.ipv4.ip_forward=1')
    await expect.poll(() => depot.faults(context), { timeout: 60_000 }).toEqual(['the problem would return when worker-1 reboots'])
  })
})
