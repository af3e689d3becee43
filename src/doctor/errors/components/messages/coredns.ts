/** The messages of CoreDNS. */
import type { Message } from '../message.js'

const from = ['coredns'] as const

export const corednsMessages = {
  dnsLoop: {
    is: 'cause',
    from,
    patterns: [
      /Loop \(.*\) detected for zone "(?<zone>[^"]*)"/,
      /Forwarding loop detected in "(?<zone>[^"]*)"/,
      /plugin\/loop: Seen .{0,200}loop detected/,
    ],
    cause: 'CoreDNS exits because of a forwarding loop in zone "{zone|.}"',
    remedy:
      "Its upstream server, usually from the node's resolv.conf, leads back to CoreDNS. Set resolvConf in the kubelet's configuration to a file without loopback addresses, such as /run/systemd/resolve/resolv.conf, and restart the kubelet and CoreDNS. Alternatively, name the upstream servers in the forward plugin.",
    confirm: 'grep resolvConf /var/lib/kubelet/config.yaml; cat /etc/resolv.conf',
  },
  dnsNoUpstream: {
    is: 'cause',
    from,
    patterns: [/plugin\/forward: no nameservers found/],
    cause: 'CoreDNS has no upstream server: the resolv.conf that the kubelet on {node} passes to it has no nameserver line',
    remedy: "Add a nameserver to the file in the kubelet's resolvConf, or name the upstream servers in the forward plugin.",
    confirm: 'cat /etc/resolv.conf',
  },
  dnsNoForward: {
    is: 'hint',
    from,
    patterns: [/plugin\/\w+: no next plugin found/],
    cause: 'no plugin in the Corefile of CoreDNS answers for this name, usually because the forward plugin is missing',
    remedy: 'Add "forward . /etc/resolv.conf" to the server block in the ConfigMap coredns.',
    confirm: 'kubectl get configmap coredns -n kube-system -o yaml',
    isLikely: true,
  },
  dnsBindDenied: {
    is: 'cause',
    from,
    patterns: [/\bbind: permission denied|\bEACCES\b.*:\d+|listen.*:\d+.*(?:permission denied|EACCES)/i],
    cause: 'CoreDNS cannot bind its port: the container runtime does not pass NET_BIND_SERVICE to the non-root user of {who}',
    remedy: 'Let unprivileged processes in the pod bind port 53.',
    isCommon: true,
  },
  dnsExecDenied: {
    is: 'cause',
    from,
    patterns: [/exec\b.*operation not permitted/],
    cause: 'a security policy of {node}, such as SELinux, denies the start of CoreDNS in {who}',
    remedy:
      'With an old container runtime, SELinux rejects allowPrivilegeEscalation: false. Upgrade the runtime and its SELinux policy. Until then, you can allow privilege escalation, which weakens isolation.',
    isLikely: true,
    isCommon: true,
  },
  corefileInvalid: {
    is: 'cause',
    from,
    patterns: [
      // CoreDNS prints the error of a plugin's setup without a level, unlike its other messages. "^" would also match after a level.
      /(?:(?:plugin\/\w+: )?(?<!\S)\S{1,200}:(?<line>\d+) - (?:Error during parsing|Syntax error): |(?:(?<!.)|(?<=reload failed: ))(?=plugin\/(?!reload)\w+: ))(?<message>.*)/,
    ],
    cause: 'the Corefile of CoreDNS is invalid',
    remedy: 'Correct the Corefile, and restart CoreDNS.',
    confirm: 'kubectl get configmap coredns -n kube-system -o yaml',
    repeats: 1,
  },
  dnsUpstreamDown: {
    is: 'effect',
    from,
    patterns: [/plugin\/errors: .*->(?<server>\S+): (?:i\/o timeout|read: (?:no route to host|connection refused))/],
    cause: 'the upstream DNS server {server} does not respond to CoreDNS, so external names do not resolve',
    remedy:
      'Allow traffic from pods to that server, also in a host firewall such as firewalld or ufw. Or name another server in the forward plugin.',
    repeats: 3,
  },
} as const satisfies Record<string, Message>

/** CoreDNS logs the reason less often than this state, so the table lists it after the failed connections. */
export const corednsEffects = {
  dnsWaitsForApi: {
    is: 'effect',
    from,
    patterns: [/Still waiting on: "kubernetes"|Plugins not ready: "kubernetes"|starting server with unsynced Kubernetes API/],
    cause: 'CoreDNS is not ready, because it cannot list Services from the API server',
    remedy: 'Check that kube-proxy and the pod network work on its node, that no firewall blocks the API server, and its RBAC permissions.',
    confirm: 'kubectl get pods -n kube-system -o wide',
    blames: ['kube-proxy', 'network', 'kube-apiserver'],
    // Each readiness probe causes one line until the pod network works.
    atStart: 12,
  },
} as const satisfies Record<string, Message>
