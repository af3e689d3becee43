/** The messages with which any program rejects its flags, files or addresses. They are general, so the table lists them late. */
import { components } from '../component.js'
import type { Message } from '../message.js'

export const flagMessages = {
  // The second form is that of Go's flag package, which etcd uses.
  unknownFlag: {
    is: 'cause',
    patterns: [/(?:unknown flag: --|flag provided but not defined: --?)(?<flag>\w[\w.-]*)/],
    cause: '{who} rejects the unknown flag --{flag}',
    remedy: 'Correct or remove --{flag} in {flags}. An upgrade may have removed the flag.',
    confirm:
      'grep -rsF -e --{flag} /etc/kubernetes/manifests /var/lib/kubelet/kubeadm-flags.env /etc/default /etc/sysconfig /etc/systemd/system',
  },
  featureGate: {
    is: 'cause',
    patterns: [/unrecognized feature gate: "?(?<gate>[\w-]+)/, /cannot set feature gate (?<gate>[\w-]+) to \w+, feature is locked/],
    cause: '{who} rejects the feature gate {gate}, which this version does not have or has locked',
    remedy: 'Remove {gate} from --feature-gates in {flags}, or from featureGates in the configuration file.',
    confirm: 'grep -rsF -e {gate} /etc/kubernetes/manifests /var/lib/kubelet/config.yaml /var/lib/kubelet/kubeadm-flags.env /etc/default',
  },
  flagValue: {
    is: 'cause',
    patterns: [
      /invalid (?:argument|value) ".{0,300}" for (?:"(?:-\w, )?--|flag -)(?<flag>\w[\w.-]*)"?(?: flag)?: (?<message>.*)/,
      /(?:cannot use |flag needs an argument: )--(?<flag>\w[\w.-]*)/,
    ],
    cause: '{who} rejects the value of --{flag}',
    remedy: 'Correct --{flag} in {flags}.',
  },
  strayArgument: {
    is: 'exit',
    patterns: [/does not take any arguments, got (?<message>.*)/, /^(?:Error: )?unknown command (?<message>.*)/],
    cause: '{who} has an argument that is not a flag',
    remedy: 'Look for a missing dash, a space around "=" or a broken line in {flags}.',
  },
} as const satisfies Record<string, Message>

export const fileMessages = {
  portInUse: {
    is: 'cause',
    patterns: [
      /:(?<port>\d{2,5}): (?:bind: )?address already in use/i,
      /(?:EADDRINUSE|address already in use).{0,80}:(?<port>\d{2,5})\b/,
      /address already in use/i,
    ],
    cause: '{who} cannot listen, because another process already uses port {port|of its address}',
    remedy: 'Find that process, which is often an older instance, and stop it or move it to another port.',
    confirm: 'ss -ltnp sport = :{port}',
  },
  foreignAddress: {
    is: 'cause',
    patterns: [/listen \w+ (?<address>\S{1,60}): bind: cannot assign requested address/],
    cause: '{who} cannot listen on {address}, which is not an address of {node}',
    remedy:
      "If the node's IP address has changed, assign the old one again, because certificates and kubeconfig files contain it. Otherwise, correct the listen address.",
    confirm: 'ip -brief address',
  },
  noDefaultRoute: {
    is: 'exit',
    patterns: [/no default routes found|unable to (?:select an IP|find (?:suitable network address|default route))/i],
    cause: '{who} cannot choose an address, because {node} has no default route',
    remedy: 'Add a default route, or specify the address to advertise.',
    confirm: 'ip route',
  },
  notPem: {
    is: 'exit',
    patterns: [/(?<message>(?:data does not contain (?:any|a) valid|failed to find any PEM data|unable to parse bytes as PEM).*)/],
    cause: '{who} cannot load a certificate or key that is empty or damaged',
    remedy: 'Restore the file, or create it again.',
    confirm: 'find /etc/kubernetes/pki /var/lib/kubelet/pki -type f -size -200c',
  },
  notAFile: {
    is: 'exit',
    patterns: [/read (?<file>\/[\w./@-]{1,200}): is a directory/],
    cause: '{who} cannot read {file}, which is a directory instead of a file',
    remedy: 'Correct the path. A runtime also creates a directory in place of a missing file that a hostPath volume mounts.',
    confirm: 'ls -la {file}',
  },
  oldConfig: {
    is: 'cause',
    from: components,
    patterns: [/(?:uses an old API spec:|no kind "\w+" is registered for version) "(?<version>[\w./]+)"/, /uses an old API spec/],
    cause: 'the configuration file of {who} uses {version|an old API version}, which this release does not support',
    remedy: 'Convert the file to a current apiVersion. {migrate}',
  },
  noKubeconfig: {
    is: 'exit',
    patterns: [/no configuration has been provided|unable to load in-cluster configuration|invalid kubeconfig/],
    cause: '{who} has no usable kubeconfig',
    remedy: 'Check that --kubeconfig is set, and that its file is not empty and has a current context.',
    confirm: 'ls -l /etc/kubernetes',
  },
  missingFile: {
    is: 'exit',
    patterns: [/(?<![\w./@-])(?<file>\/[\w./@-]{1,200})["']?: no such file or directory/i, /ENOENT.{0,60}'(?<file>\/[\w./@-]{1,200})'/],
    cause: '{who} cannot start, because the file {file} does not exist',
    remedy: 'Restore the file, or correct its path. A pod sees only the files that its volumes mount.',
    confirm: 'ls -l {file}',
  },
  deniedFile: {
    is: 'exit',
    patterns: [/(?<![\w./@-])(?<file>\/[\w./@-]{1,200})["']?: permission denied/i],
    cause: '{who} has no permission to use {file}',
    remedy: 'Correct the owner and mode of the file and its directories, and check whether SELinux or AppArmor denies the access.',
    confirm: 'namei -l {file}',
  },
  missingProgram: {
    is: 'exit',
    patterns: [/exec: "(?<program>[\w./-]{1,200})": executable file not found/],
    cause: '{who} cannot find the executable {program}',
    remedy: 'Install it, or correct the command.',
  },
  invalidSyntax: {
    is: 'exit',
    patterns: [
      /(?<message>(?:yaml: (?:line \d+|unmarshal errors|did not find|mapping values)|json: cannot unmarshal|strict decoding error).*)/,
    ],
    cause: '{who} cannot parse a configuration file',
    remedy: 'Correct the syntax or the field that the error names.',
  },
} as const satisfies Record<string, Message>
