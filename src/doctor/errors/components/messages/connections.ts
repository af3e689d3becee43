/** The messages of a component that cannot reach another, or exits for that reason. Any more specific message explains them. */
import { components, controlPlane } from '../component.js'
import { type Message, shared } from '../message.js'

const address = String.raw`[\w.:[\]-]{1,100}`
const failure = String.raw`(?:(?:connect|getsockopt): )?(?<message>connection refused|i/o timeout|no route to host|network is unreachable)`
const clients = components.filter((each) => each !== 'etcd' && each !== 'kube-apiserver')

export const connectionMessages = {
  proxy: {
    is: 'cause',
    from: components,
    patterns: [
      /proxyconnect tcp: (?<message>.*)/,
      /https:\/\/[\w.-]{1,100}:6443\S{0,400}: (?:Forbidden|Bad Gateway|Service Unavailable)\b/,
    ],
    cause: '{who} sends its requests through an HTTP proxy, which fails',
    remedy: "Correct HTTPS_PROXY, and add the nodes' addresses and the pod and Service ranges to NO_PROXY.",
    confirm: 'systemctl show -p Environment kubelet containerd',
  },
  serviceIpUnreachable: {
    is: 'effect',
    from: clients,
    patterns: [new RegExp(String.raw`dial tcp (?<server>(?!127\.)[\d.]{1,12}\.1:443): ${failure}`)],
    cause: '{who} cannot reach the API server at its Service IP {server}',
    remedy:
      "Repair kube-proxy and the pod network on this node, and allow traffic from pods to the API server in firewalls such as firewalld or ufw. The pod range must not overlap the nodes' network. A network plugin that replaces kube-proxy needs the API server's real address.",
    confirm: 'kubectl get pods -n kube-system -o wide; iptables-save | grep -e REJECT -e DROP',
    blames: ['kube-proxy', 'kube-apiserver'],
  },
  unknownServer: {
    is: 'cause',
    from: components,
    patterns: [
      /:(?:6443|8443|2379|2380)\b.{0,500}lookup (?<host>[\w.-]{1,253})(?: on \S+)?: (?<message>no such host|.{0,80}(?:timeout|refused|misbehaving|resolution))/,
    ],
    cause: '{who} cannot resolve the host name {host}',
    remedy: 'Add the name to DNS or to /etc/hosts on every node, and check /etc/resolv.conf.',
    confirm: 'getent hosts {host}',
    repeats: 3,
  },
  etcdUnreachable: {
    is: 'effect',
    from: ['kube-apiserver', 'kubeadm', 'network'],
    patterns: [
      new RegExp(`dial tcp (?<server>${address}:2379): ${failure}`),
      /addrConn\.createTransport failed to connect to.{0,30}?(?<server>[\w.-]{1,100}:\d+)/,
    ],
    cause: '{who} cannot connect to etcd at {server}',
    remedy: 'Check that etcd is running there, and read its log. If it runs, check the address in --etcd-servers and the firewall.',
    confirm: 'crictl ps -a --name etcd',
    blames: ['etcd'],
  },
  storageTimeout: {
    is: 'effect',
    from: ['kube-apiserver'],
    patterns: [/(?:Error creating leases|storage (?:factory|backend)|^Error: ).{0,600}context deadline exceeded/],
    cause: '{who} exits, because etcd does not respond',
    remedy: 'Check that etcd is running and has quorum, and that --etcd-servers and the client certificate for etcd are right.',
    confirm: 'crictl ps -a --name etcd',
    blames: ['etcd'],
  },
  apiServerRefuses: {
    is: 'effect',
    from: clients,
    patterns: [
      new RegExp(`dial tcp (?<server>${address}:(?:6443|8443|8080)): (?:(?:connect|getsockopt): )?connection refused`),
      /\/apis?\/.{0,600}dial tcp (?<server>127\.0\.0\.1:\d*443): (?:connect: )?connection refused/,
      /connection to the server (?<server>\S{1,100}) was refused/,
    ],
    cause: '{who} cannot reach the API server: nothing listens at {server} (connection refused)',
    remedy:
      "The API server or its load balancer is not running there. Read the logs of kube-apiserver and etcd. If they work, correct the server's address in the kubeconfig.",
    confirm: "crictl ps -a --name 'kube-apiserver|etcd'",
    blames: ['kube-apiserver', 'etcd'],
  },
  apiServerUnreachable: {
    is: 'effect',
    from: clients,
    patterns: [
      new RegExp(`dial tcp (?<server>${address}:(?:6443|8443)): ${failure}`),
      /https:\/\/(?<server>[\w.-]{1,100}:(?:6443|8443))\/.{0,400}(?<message>TLS handshake timeout|Client\.Timeout exceeded|context deadline exceeded|EOF)/,
    ],
    cause: '{who} cannot reach the API server at {server}',
    remedy:
      "Check that this is still the control plane's address, that a firewall or security group does not block the port, and that the API server and its load balancer work.",
    confirm: 'curl -k -m 5 https://{server}/livez',
    blames: ['kube-apiserver', 'etcd'],
  },
  kubeletUnreachable: shared('kubelet-unreachable', { is: 'effect', blames: ['kubelet'] }),
  closedConnection: {
    is: 'effect',
    from: ['kubelet'],
    patterns: [/:6443: use of closed network connection/],
    cause: '{who} keeps using a closed connection to the API server, which is a bug before Kubernetes 1.19.5',
    remedy: 'Restart the kubelet, and upgrade it.',
    confirm: 'kubelet --version',
  },
  // Quorate's components write the two words apart.
  leaseLost: {
    is: 'effect',
    from: controlPlane,
    patterns: [/leader ?election lost|failed to renew lease kube-system/i],
    cause: '{who} exited because it could not renew its leader Lease in time',
    remedy:
      'The API server or etcd was slow or unreachable. If etcd logs slow requests, move its data to a faster disk, or add CPU and memory to the node. Raising --leader-elect-lease-duration and --leader-elect-renew-deadline tolerates longer delays.',
    blames: ['kube-apiserver', 'etcd'],
  },
  terminated: {
    is: 'effect',
    from: ['etcd', ...controlPlane],
    patterns: [/received signal; shutting down|received terminated signal, shutting down/],
    cause: '{who} has not crashed, but was stopped from outside by a signal',
    remedy:
      'If that repeats, the kubelet is restarting it. Check that the cgroup drivers agree, with SystemdCgroup set to true for containerd, and whether its liveness probe fails.',
    confirm: 'containerd config dump | grep SystemdCgroup; grep cgroupDriver /var/lib/kubelet/config.yaml',
  },
  unreachable: {
    is: 'effect',
    patterns: [new RegExp(String.raw`dial tcp (?<server>${address}:\d+): ${failure}`)],
    cause: '{who} cannot connect to {server}',
    remedy: 'Check that the address is right, that its server is running, and that routes and firewalls allow the connection.',
  },
  unknownHost: shared('lookup-on-node', { is: 'effect' }),
} as const satisfies Record<string, Message>
