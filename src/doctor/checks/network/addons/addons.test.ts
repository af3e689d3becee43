import { expect, test } from 'vitest'
import { diagnose } from '../../../verdict/diagnose.js'
import { examine } from '../../../findings/examination.js'
import { expectCommandRules } from '../../../testdata/command-rules.js'
import { crashLoop } from '../../application/crash-loop.js'
import { explainedByPodSpec } from '../../application/pod-spec.js'
import { dns } from '../dns.js'
import { explainedByDnsWiring } from '../dns-services.js'
import { nodeNetwork } from '../node-network.js'
import { serviceSelector } from '../service-selector.js'
import { addonCluster, type Scenario } from '../testdata/addon-cluster.js'
import { addonCoverage } from './addon-coverage.js'
import { addonChecks } from './checks.js'
import { coredns } from './coredns.js'

const checks = [...addonChecks, dns, nodeNetwork, explainedByPodSpec(crashLoop), explainedByDnsWiring(serviceSelector)]
const diagnosis = async (scenario: Scenario) => diagnose([await examine(checks, await addonCluster(scenario))])
const edit = (from: string | RegExp, to: string): Scenario => ({ edits: [[from, to]] })
const upstreamDns = ['quorate/coredns:v1', 'registry.k8s.io/coredns/coredns:v1.12.1'] as const
const network = (name: string, log: string): Scenario => ({
  edits: [
    ['quorate-network', name],
    ['quorate/network:1', `${name}:1`],
  ],
  crashes: { [name]: log },
})
const readyCalico = (line: string, times: number): Scenario => ({
  ...edit('quorate-network', 'calico-node'),
  logs: { 'calico-node-node-2': `${line}\n`.repeat(times) },
})
const tunnelError = 'Failed to configure tunnel device, retrying... error=operation not supported ipVersion=0x4'
/** Weave Net mounts no CNI directory, only their parents. */
const weaveEdits = [
  ['quorate-network', 'weave-net'],
  ['quorate/network:1', 'weave-kube:1'],
  [/("volumes":)\[[^\]]*\/cni[^\]]*\]/, '$1[{"name":"cni-conf","hostPath":{"path":"/etc"}}]'],
] as const
const weave = (log: string): Scenario => ({ edits: weaveEdits, crashes: { 'weave-net': log } })
const cilium = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'cilium' },
  spec: { template: { spec: { nodeSelector: {}, containers: [] } } },
}

test.each<[string, Scenario]>([
  ['a new cluster', {}],
  ['Calico after one failure to create its tunnel', readyCalico('Failed to add IPIP tunnel device error=exit status 1', 1)],
  ['a replacement for kube-proxy', { without: ['DaemonSet/kube-proxy'], more: [cilium] }],
  ['a kube-proxy outside the API', { without: ['DaemonSet/kube-proxy', 'ConfigMap/kube-proxy'] }],
  ['simulated nodes', { ...edit('containerd://', 'sim://'), without: ['DaemonSet/kube-proxy'], kubelet: null }],
  ['a plugin of a custom CoreDNS', { edits: [upstreamDns, ['loadbalance', 'k8s_gateway example.com']] }],
  ['DNS over TLS in upstream CoreDNS', { edits: [upstreamDns, ['.:53 {', 'tls://.:853 {\\n}\\n.:53 {']] }],
  ['an import in the Corefile', edit('loadbalance', 'import /etc/coredns/custom/*.override')],
  ['forwarding to another local port', edit('forward . /etc/resolv.conf', 'forward . 127.0.0.1:5301')],
  ['an unrecorded name of the API server', edit('server: https://192.0.2.1:6443', 'server: https://api.internal:443')],
  ['mode ipvs in upstream kube-proxy', edit('\\nmode: iptables', '\\nmode: ipvs')],
  [
    "mode nftables in Quorate's kube-proxy",
    {
      edits: [
        ['\\nmode: iptables', '\\nmode: nftables'],
        ['registry.k8s.io/kube-proxy', 'quorate/kube-proxy'],
      ],
    },
  ],
  [
    'a CoreDNS from before EndpointSlices',
    {
      edits: [
        ['quorate/coredns:v1', 'k8s.gcr.io/coredns:1.6.7'],
        ['"endpointslices"', '"other"'],
      ],
    },
  ],
  ['a DNS cache on the node', { kubelet: { status: 200, body: '{"kubeletconfig":{"clusterDNS":["169.254.20.10"]}}' } }],
  ['a kubelet without debugging handlers', { kubelet: { status: 404, body: '404 page not found' } }],
])('%s is healthy', async (_, scenario) => {
  expect(await diagnosis(scenario)).toMatchObject({ causes: [], notChecked: [] })
})

test.each<[RegExp, Scenario]>([
  [/line 1: Unexpected EOF/, edit('loadbalance', 'loadbalance {')],
  [/unknown plugin "kubernets"/, edit('kubernetes cluster.local', 'kubernets cluster.local')],
  [/unknown plugin "proxy"/, { edits: [upstreamDns, ['forward .', 'proxy .']] }],
  [/forwards to 127.0.0.1, which is CoreDNS itself/, edit('. /etc/resolv.conf', '. 127.0.0.1')],
  [/dnsPolicy ClusterFirst .* forwarding loop/, edit('"dnsPolicy":"Default"', '"dnsPolicy":"ClusterFirst"')],
  [/lacks the kubernetes plugin/, edit(/kubernetes cluster.local[^}]*}/, '')],
  [/serves shop.internal/, edit('kubernetes cluster.local', 'kubernetes shop.internal')],
  [/lacks the ready plugin/, edit('    ready\\n', '')],
  [/mounts key Corefile .* no such key/, edit('"data":{"Corefile"', '"data":{"corefile"')],
  [/scaled to 0/, { edits: [[/("name":"coredns"[^[]*"replicas":)2(.*?)"linux"/, '$10$2"none"']] }],
  [/Deployment kube-system\/coredns does not exist/, { without: ['Deployment/coredns'] }],
  [/selects k8s-app=coredns/, edit('9153}],"selector":{"k8s-app":"kube-dns"', '9153}],"selector":{"k8s-app":"coredns"')],
  [/has targetPort 5353/, edit('"targetPort":53}', '"targetPort":5353}')],
  [/does not expose port 53\/UDP/, edit('"port":53,"protocol":"UDP"', '"port":54,"protocol":"UDP"')],
  [/cluster IP 10.96.0.53/, edit('10.96.0.10', '10.96.0.53')],
  [
    /clusterDNS of the kubelet on Node node-1 is 10.0.0.1/,
    { kubelet: { status: 200, body: '{"kubeletconfig":{"clusterDNS":["10.0.0.1"]}}' } },
  ],
  [/coredns cannot list services: no ClusterRoleBinding/, { without: ['ClusterRoleBinding/system:coredns'] }],
  [/cannot list endpointslices: the closest rule/, edit('"endpointslices"', '"endpointslice"')],
  [/ServiceAccount kube-system\/kube-proxy, which does not exist/, { without: ['ServiceAccount/kube-proxy'] }],
  [
    /forwarding loop in zone/,
    { crashes: { coredns: '[FATAL] plugin/loop: Loop (127.0.0.1:55953 -> :53) detected for zone ".", see https://coredns.io' } },
  ],
  [
    /drops the NET_BIND_SERVICE/,
    { ...edit('"add":["NET_BIND_SERVICE"],', ''), crashes: { coredns: 'exec /coredns: operation not permitted' } },
  ],
  [/does not pass NET_BIND_SERVICE/, { crashes: { coredns: 'Listen: listen tcp :53: bind: permission denied' } }],
  [/SELinux/, { crashes: { coredns: 'standard_init_linux.go:178: exec user process caused "operation not permitted"' } }],
  [
    /line 9: unknown property 'tll'/,
    {
      ...edit('ttl 30', 'tll 30'),
      crashes: { coredns: "plugin/kubernetes: /etc/coredns/Corefile:9 - Error during parsing: unknown property 'tll'" },
    },
  ],
  [/mounts ConfigMap kube-proxy, which does not exist/, { without: ['ConfigMap/kube-proxy'] }],
  [
    /--config .* provides \/var\/lib\/kube-proxy\/config.conf/,
    { ...edit('/config.conf', '/proxy.yaml'), crashes: { 'kube-proxy': 'no such file' } },
  ],
  [/clientConnection.kubeconfig .* is \/var\/lib\/kube-proxy\/admin.conf/, edit('kube-proxy/kubeconfig.conf', 'kube-proxy/admin.conf')],
  [/config.conf .* is invalid/, edit('portRange: ', 'portRange: [')],
  [/mode "userspace"/, edit('\\nmode: iptables', '\\nmode: userspace')],
  [/clusterCIDR "10.244.0.0" .* not a valid CIDR/, edit('10.244.0.0/16', '10.244.0.0')],
  [/clusterCIDR 10.9.0.0\/16 .* contains no pod/, edit('10.244.0.0/16', '10.9.0.0/16')],
  [/names the server https:\/\/192.0.2.1:6444/, edit(/(server: https:\/\/192.0.2.1):6443/, '$1:6444')],
  [
    /static pod quorate-network does not run on 2 nodes/,
    { ...edit('"data":{"kubeconfig.conf"', '"data":{"backend":"vxlan","kubeconfig.conf"'), without: ['DaemonSet/quorate-network'] },
  ],
  [/kube-proxy does not exist/, { without: ['DaemonSet/kube-proxy'] }],
  [
    /kube-proxy does not run on 2 nodes .*os=linx/,
    edit('"hostNetwork":true,"nodeSelector":{"kubernetes.io/os":"linux"', '"nodeSelector":{"kubernetes.io/os":"linx"'),
  ],
  [
    /conntrack table/,
    {
      crashes: { 'kube-proxy': 'F0513 15:57:17.447425 1 server.go:495] open /proc/sys/net/netfilter/nf_conntrack_max: permission denied' },
    },
  ],
  [
    /not privileged/,
    {
      ...edit('"privileged":true', '"privileged":false'),
      crashes: { 'kube-proxy': 'open /proc/sys/net/netfilter/nf_conntrack_max: read-only file system' },
    },
  ],
  [/inotify/, { crashes: { 'kube-proxy': '"command failed" err="failed complete: too many open files"' } }],
  [/quorate-network does not exist/, { without: ['DaemonSet/quorate-network'] }],
  [
    /br_netfilter/,
    network(
      'kube-flannel-ds',
      'Failed to check br_netfilter: stat /proc/sys/net/bridge/bridge-nf-call-iptables: no such file or directory',
    ),
  ],
  [
    /Network 10.244.0.0\/16 in net-conf.json/,
    network(
      'kube-flannel-ds',
      `subnet "10.244.0.0/16" specified in the flannel net config doesn't contain "10.224.0.0/24" PodCIDR of the "a" node`,
    ),
  ],
  [/node-2 lacks the ipip module/, readyCalico('Failed to add IPIP tunnel device error=exit status 1', 3)],
  [/cannot create its IP-in-IP tunnel/, readyCalico(`${tunnelError} tunnelDevice="tunl0"`, 3)],
  [
    /IP_AUTODETECTION_METHOD/,
    network('calico-node', 'Unable to auto-detect an IPv4 address using interface regexes [enp2s0]: no valid host interfaces found'),
  ],
  [
    /IPALLOC_RANGE 10.32.0.0\/12 .* route to 10.40.0.0\/24/,
    weave('Network 10.32.0.0/12 overlaps with existing route 10.40.0.0/24 on host'),
  ],
  [/weave-net does not exist/, { ...edit('quorate-network', 'weave-net'), without: ['DaemonSet/quorate-network'] }],
  [/has no dummy interfaces/, weave('FATA: creating dummy interface: operation not supported')],
  [/without Open vSwitch/, weave('FATA: Existing bridge type "bridge" is different than requested "bridged_fastdp".')],
  [/Node node-2 has no pod CIDR/, edit('"podCIDR":"10.244.1.0/24","podCIDRs":["10.244.1.0/24"]', '')],
  [/10.244.0.0\/24 of Node node-2 overlaps/, edit('10.244.1.0/24', '10.244.0.0/24')],
  [/contains the address 192.0.2.11/, edit('10.244.1.0/24', '192.0.2.0/24')],
  [/kubelet on Node node-1 .* packets do not arrive/, { kubelet: null }],
  [
    /does not authorize/,
    { kubelet: { status: 403, body: 'Forbidden (user=kube-apiserver-kubelet-client, verb=get, resource=nodes, subresource=proxy)' } },
  ],
  [/hostname does not resolve/, { kubelet: { status: 503, body: '{"message":"dial tcp: lookup node-1 on 127.0.0.53:53: no such host"}' } }],
])('%s is the only cause', async (cause, scenario) => {
  const { causes } = await diagnosis(scenario)
  expect(causes.map((each) => each.cause)).toEqual([expect.stringMatching(cause)])
  expectCommandRules(causes)
})

test.each<Scenario>([
  edit('loadbalance', 'loadbalanse hunter2'),
  {
    edits: [
      ['    ready\\n', ''],
      ['.:53 {', '.:53 { # hunter2 '],
    ],
  },
  edit('\\nmode: iptables', '\\nmode: userspace # hunter2'),
  { ...edit('/config.conf"', '/proxy.yaml","--token=hunter2"'), crashes: { 'kube-proxy': 'no such file' } },
])('a repair prints only the words that it changes: %j', async (scenario) => {
  const { causes } = await diagnosis(scenario)
  expect(causes[0]?.commands[0]).toContain('kubectl patch')
  expect(JSON.stringify(causes)).not.toContain('hunter2')
})

test.each([
  [{ name: 'OTHER' }, '10.32.0.0/12'],
  [{ name: 'IPALLOC_RANGE', value: '10.244.0.0/20' }, '10.244.0.0/20'],
  [{ name: 'IPALLOC_RANGE', valueFrom: { configMapKeyRef: { name: 'weave', key: 'range' } } }, 'the range of the pod network'],
])('with the variable %j of Weave Net, a wrong clusterCIDR is corrected to %s', async (variable, range) => {
  const { causes } = await diagnosis({
    edits: [...weaveEdits, ['10.244.0.0/16', '10.9.0.0/16'], ['"env":[', `"env":[${JSON.stringify(variable)},`]],
  })
  expect(causes.map(({ remedy }) => remedy)).toEqual([expect.stringContaining(`Set clusterCIDR to ${range},`)])
})

test('the kubelets of a large cluster are sampled only if they time out, and the report says so', async () => {
  expect(await diagnosis({ nodes: 1_000 })).toMatchObject({ causes: [], notChecked: [] })
  const { notChecked } = await diagnosis({ nodes: 1_000, kubelet: null })
  expect(notChecked).toEqual([{ check: 'kubelet-reachability', why: 'only a sample of 30 of 1000 kubelets was queried' }])
})

test('a user who cannot reach kubelets gets no finding about them', async () => {
  const body = JSON.stringify({ kind: 'Status', code: 403, reason: 'Forbidden', message: 'forbidden', details: { kind: 'nodes' } })
  const { causes, notChecked } = await diagnosis({ kubelet: { status: 403, body } })
  expect(causes).toEqual([])
  expect(notChecked.map(({ check }) => check)).toContain('kubelet-reachability')
})

test('add-ons whose pods run are not missing, even if an export lacks their DaemonSets', async () => {
  const cluster = { ...(await addonCluster()), daemonSets: [] }

  expect(await addonCoverage.run(cluster)).toEqual([])
})

test('the log of CoreDNS is explained even if its Corefile cannot be read', async () => {
  const cluster = await addonCluster({ crashes: { coredns: 'plugin/forward: no nameservers found' } })
  const text = async () => ({ status: 403, body: JSON.stringify({ kind: 'Status', code: 403, message: 'forbidden' }) })

  expect(await examine([coredns], { ...cluster, text })).toMatchObject({
    found: [{ cause: expect.stringContaining('has no upstream server') }],
    notChecked: [{ check: 'coredns' }],
  })
})
