/** The messages with which any program rejects its flags, files or addresses. They are general, so the table lists them late. */
import { components } from '../component.js'
import { type Message, shared } from '../message.js'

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
  portInUse: shared('address-in-use', { is: 'cause' }),
  foreignAddress: shared('foreign-address', { is: 'cause' }),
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
  missingFile: shared('missing-file', { is: 'exit' }),
  deniedFile: shared('file-permission', { is: 'exit' }),
  missingProgram: shared('missing-program', { is: 'exit' }),
  invalidSyntax: {
    is: 'exit',
    patterns: [
      /(?<message>(?:yaml: (?:line \d+|unmarshal errors|did not find|mapping values)|json: cannot unmarshal|strict decoding error).*)/,
    ],
    cause: '{who} cannot parse a configuration file',
    remedy: 'Correct the syntax or the field that the error names.',
  },
} as const satisfies Record<string, Message>
