/** The errors that working programs log. People often take them for the cause, so the doctor says that they are not. */
import { matcherOf } from './patterns.js'

const lookElsewhere = 'It needs no fix. If something fails, look for another error, also in the logs of other programs.'

export const noiseMessages = {
  nameserverLimit: {
    is: 'noise',
    patterns: [/Nameserver limits (?:were )?exceeded/],
    cause: 'the resolv.conf of {node} has more than three name servers, so pods get only the first three',
    remedy: "This rarely does harm. To end the message, keep at most three in the file that the kubelet's resolvConf names.",
  },
  flexVolumeProbe: {
    is: 'noise',
    patterns: [
      /FlexVolume: driver call failed.{0,200}args: \[init\]|Error dynamically probing plugins|unmarshal output for command: init, output: ""/,
    ],
    cause: '{who} finds the directory of a FlexVolume driver without its executable',
    remedy:
      "Only volumes of that driver are affected. Calico's nodeagent~uds is empty until its pod has started. If the driver is no longer used, remove its directory from the kubelet's volume plugin directory.",
  },
  noStaticPods: {
    is: 'noise',
    patterns: [/Unable to read config path.{0,200}path does not exist, ignoring/],
    cause: "the kubelet's directory for static pods does not exist on {node}",
    remedy: 'A worker does not need it. To end the message, create the empty directory in staticPodPath.',
  },
  portChecks: {
    is: 'noise',
    patterns: [/TLS handshake error from \S+ EOF|rejected connection.{0,200}error\W{1,3}EOF/],
    cause: 'a client connects to {who} and hangs up before TLS, as the TCP health check of a load balancer does',
    remedy: 'It does no harm. To end the message, let the client at that address check an HTTPS path instead.',
  },
  startUpNoise: {
    is: 'noise',
    patterns: [
      // The kubelet, before its first measurements. The age is that of a time that was never set.
      /Image garbage collection failed once|pleg was last seen active 2562047h|Failed creating a mirror pod.{0,300}already exists/,
      /kubelet_internal_checkpoint.{0,40}checkpoint is not found/,
      // The scheduler and the API server, before the default objects exist.
      /Unable to get configmap\/extension-apiserver-authentication|Error looking up in-cluster authentication configuration/,
      /Continuing without authentication configuration|Failed to ensure lease exists.{0,40}namespaces "kube-system" not found/,
      /Unable to remove old endpoints from kubernetes service|Found stale data, removed previous endpoints/,
    ],
    cause: '{who} logs an error that is normal while it starts',
    remedy: lookElsewhere,
  },
  optionalFeature: {
    is: 'noise',
    patterns: [
      // The kubelet and kube-proxy.
      /Could not set up iptables canary.{0,400}ip6tables|Error cleaning up nftables rules|nodePortAddresses is unset/,
      /Failed to read file \S+modules\.builtin|You can ignore this message when|no observation found for eviction signal/,
      /[Pp]roxy.mode.{0,20}assuming iptables|unable to connect to Rkt api/,
      // Docker Engine, containerd, k3s, RKE2 and CoreDNS.
      /Your kernel does not support (?:swap|cgroup)|skip loading plugin|devmapper not configured|failed to initialize a tracing processor/,
      /the token does not include a CA hash|unit file state for nm-cloud-setup|not running in CIS mode|No files matching import glob pattern/,
      // Common images and libraries.
      /listen-on-ipv6-by-default\.sh: info: |^SLF4J(?:\(W\))?: |StatusLogger No [Ll]og4j|^log4j:WARN |illegal reflective access/,
      /\b(?:Deprecation|Experimental|Future)Warning: |WARNING (?:overcommit_memory|Memory overcommit|you have Transparent Huge)/,
    ],
    cause: '{who} reports an optional feature or setting that it works without',
    remedy: lookElsewhere,
  },
  lostRace: {
    is: 'noise',
    patterns: [
      // The container is already gone.
      /(?:ContainerStatus|DeleteContainer).{0,300}(?:code = NotFound|No such container|when try to find container)/,
      /failed to collect filesystem stats.{0,600}no such file|RecentStats: unable to find data in memory cache|msg="copy shim log"/,
      // The other side has closed a connection that it no longer needs.
      /Error proxying data from .{0,200}(?:broken pipe|closed network connection|reset by peer)/,
      /createTransport failed to connect.{0,400}(?:operation was canceled|context canceled)/,
    ],
    cause: '{who} has used a container or a connection that had just ended',
    remedy: lookElsewhere,
  },
} as const

const patterns: readonly RegExp[] = Object.values(noiseMessages).flatMap((row) => [...row.patterns])

export const isNoise = (line: string): boolean => matcherOf(line).match(patterns) !== undefined
