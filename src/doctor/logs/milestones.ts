/** The lines that mark the course of a run: the error that ends it, systemd's report of the exit, and signs that it works. */
import { bounded } from './facts.js'
import { anyOf } from './phrases.js'

/** Matches the error with which a program exits. */
const fatal = new RegExp(
  [
    // klog, zap, logrus, capnslog and CoreDNS.
    /(?:^|\s)F\d{4} \d\d:|"level": ?"(?:fatal|panic)"|\blevel=(?:fatal|panic)|\bFATA\[|\d C \| |\[(?:FATAL|PANIC)\]/,
    // Go's runtime, cobra, Go's flag package, containerd, Docker Engine and Quorate.
    /^(?:panic|fatal error|[Ee]rror|containerd|quorate): |^(?:flag provided but not defined|failed to start daemon|Error starting daemon|unable to configure the Docker daemon)/,
    // Components that log their last error with the level "error".
    /"command failed"|[Ff]ailed to (?:run [Kk]ubelet|parse kubelet flag|load kubelet config|start (?:ContainerManager|cAdvisor))/,
    /"Error (?:starting controllers|building controller context|running ProxyServer)"|[Ll]eader ?election lost|^lost (?:lease|master)/,
    /Failed to create SubnetManager|Error registering network|Failed to find any valid interface|Calico node failed to start/,
    // kubeadm.
    /error execution phase|Some fatal errors occurred|\[ERROR [\w./-]+\]:/,
  ]
    .map(({ source }) => source)
    .join('|'),
)

/** Matches a fatal error that only sums up the errors before it. */
const vague = anyOf(
  /timed out|timeout|deadline exceeded|context canceled|abort|Some fatal errors|checks failed$|failed to start$|runtime error: |^lost /,
)

/**
 * Matches systemd's report that a service has failed, and kubeadm's last line after any error. A service that systemd stops exits with 0
 * or by SIGTERM.
 */
const unitFailed =
  /code=(?:exited|dumped|killed),? (?:status|signal)=(?!0|15\/|TERM)|Active: (?:failed|activating \(auto-restart\))|Failed with result|To see the stack trace of this error|entered failed state|\.service failed\.$/

/** Matches a line that only a component that works can log, so that an earlier exit is in the past. */
const works = anyOf(
  /Successfully registered node|(?:Node|it) (?:just )?became ready|status is now: NodeReady|successfully acquired lease/,
  /ready to serve client requests|containerd successfully booted|Daemon has completed initialization|(?:k3s|rke2) (?:agent )?is up and running/,
  /initialized successfully|This node has joined the cluster|Your cluster was upgraded|Active: active \(running\).*; \d+ ?(?:min|h|day|week|month)/,
)

/** Matches the end of a wait, during which a component that starts logs errors. */
const progress = anyOf(works, /Caches are synced|Serving securely on|elected leader|became leader|Wrote subnet file/)

/** Matches lines with the words of mistakes that have not happened. */
const harmless = anyOf(
  // The help for flags.
  /^\s*(?:-\w, )?--[a-z]|^Flag --\S+ has been deprecated/,
  // cAdvisor looks for every runtime, and the node authorizer learns of a new pod after its kubelet.
  /Registration of the \w+ container factory failed|no relationship found between node/,
)

export const isFatal = (line: string): boolean => fatal.test(bounded(line))
export const isVague = (message: string): boolean => vague.test(bounded(message))
export const isUnitFailure = (line: string): boolean => unitFailed.test(bounded(line))
export const isAboutUnit = (line: string): boolean =>
  isUnitFailure(line) || /\.service\b|^\s*(?:Loaded|Active|Process|Main PID): /.test(bounded(line))
export const showsWork = (line: string): boolean => works.test(bounded(line))
export const isProgress = (line: string): boolean => progress.test(bounded(line))
export const isHarmless = (line: string): boolean => harmless.test(bounded(line))
