/** The failures of an image that does not fit its node or its command. */
import { phrases } from '../../logs/phrases.js'
import { inPod, isComponent, showCommand, showMounts } from './advice.js'
import type { Rule } from './failure-kind.js'

const quote = '["\'`]?'

export const imageRules: readonly Rule[] = [
  {
    id: 'wrong-architecture',
    facts: ['wrong-architecture'],
    explain(error) {
      const cause = "runs a binary that is built for another CPU architecture than the node's"
      if (isComponent(error)) return { cause, remedy: "Install the binary or image for the node's architecture.", commands: ['uname -m'] }
      const isScript = /\.(?:sh|py)\b/.test(error.line)
      return {
        cause: isScript ? 'runs a script without a #! line, or an image for another CPU architecture' : cause,
        remedy:
          'Build or choose the image for the nodes, for example with "docker buildx build --platform linux/amd64,linux/arm64". If the entrypoint is a script, its first line must be a #! line, such as #!/bin/sh.',
        commands: ['kubectl get nodes -L kubernetes.io/arch'],
      }
    },
  },
  {
    id: 'wrong-operating-system',
    patterns: [/container operating system does not match the host|image operating system "\w+" cannot be used on this platform/],
    explain: () => ({
      cause: "has an image for another operating system or Windows build than its node's",
      remedy: "Select fitting nodes with the label kubernetes.io/os, and build a Windows image on the base image for the nodes' version.",
      commands: ['kubectl get nodes -o wide'],
    }),
  },
  {
    id: 'cpu-features',
    patterns: [
      /Illegal instruction(?: +\(core dumped\)|\s*$)|CPU does not support x86-64-v\d|requires a CPU with \w+ support|with v\d microarchitecture support/,
    ],
    explain: () => ({
      cause: "uses CPU instructions that the node's CPU does not have",
      remedy: 'Use an image that is built for older CPUs. If the node is a virtual machine, pass the CPU type of its host through to it.',
      commands: ['kubectl get nodes -o wide'],
    }),
  },
  {
    id: 'windows-line-endings',
    isForPods: true,
    patterns: [/(?:sh|python3?|node)(?:\^M|\\r)['’"]?: (?:bad interpreter|No such file)|\$'\\r': command not found/],
    explain: () => ({
      cause: 'runs a script with Windows line endings (CRLF)',
      remedy: 'Convert the script to LF, for example with dos2unix, and build the image or the ConfigMap again.',
    }),
  },
  {
    id: 'command-line-as-program',
    facts: ['missing-program', 'missing-file'],
    patterns: [/exec: "(?:-[^"]{1,200}|[^" ]{1,200} [^"]{1,400})": /],
    explain: (error) => ({
      cause: 'cannot start, because the runtime takes a flag or a whole command line for the name of the program',
      remedy:
        'Put the program first in command, and make each argument a separate item, or use ["sh", "-c", "..."]. command replaces the entrypoint of the image.',
      commands: [showCommand(error)],
    }),
  },
  {
    id: 'no-command',
    patterns: [/\bno command specified/i],
    explain: (error) => ({
      cause: 'cannot start, because neither the container nor its image has a command',
      remedy:
        'Set command in the container, or ENTRYPOINT in the Dockerfile. An image from "docker export" and "docker import" has lost it.',
      commands: [showCommand(error)],
    }),
  },
  {
    id: 'missing-interpreter',
    facts: ['missing-file'],
    patterns: [/exec user process caused|(?:sh|python3?): bad interpreter|(?:^|\s)exec (?<file>\.?\/\S{1,200}): no such file/],
    explain: (error, { file = 'its entrypoint' }) => ({
      cause: `cannot run ${file}, whose interpreter or dynamic loader is not in the image`,
      remedy:
        'For a script, convert Windows line endings to LF, and check that the image has the shell in its #! line. For a binary, link it statically (CGO_ENABLED=0 in Go), or use a base image with the C library that it was built for.',
      commands: [showCommand(error)],
    }),
  },
  {
    id: 'missing-program',
    facts: ['missing-program', 'missing-file'],
    patterns: [
      /exec: "(?<program>[^"]{1,200})": (?:executable file not found|stat )/,
      new RegExp(`executable file ${quote}(?<program>[\\w./-]{1,200})${quote} not found`),
      /(?<![\w./-])(?<program>[\w./-]{1,200}): (?:command )?not found/,
    ],
    explain(error, { program }) {
      if (isComponent(error))
        return { cause: `cannot find the program ${program}`, remedy: 'Install it on the node, in a directory of PATH.' }
      return {
        cause: `cannot find the program ${program}`,
        remedy: inPod(
          error,
          "correct the container's command, or add the program to the image. Small images have no bash or no shell at all, and a volume hides the image's files under its mountPath.",
        ),
        commands: [showCommand(error)],
      }
    },
  },
  {
    id: 'not-executable',
    facts: ['permission-denied'],
    patterns: [
      /\bexec:? "?(?<program>[\w./-]{1,200})"?: permission denied/i,
      /sh: (?:(?:line )?\d+: |exec: ){0,3}(?<program>[\w./-]{1,200}\.sh): Permission denied/,
      /exec user process caused/,
    ],
    isForPods: true,
    explain: (error, { program = 'its entrypoint' }) => ({
      cause: `may not execute ${program}`,
      remedy:
        'Make the file executable for all users with "chmod 755" in the Dockerfile. If it comes from a ConfigMap or Secret, set defaultMode: 0755 on the volume.',
      commands: [showMounts(error)],
    }),
  },
  {
    id: 'missing-code',
    patterns: [
      phrases['missing-library'],
      /cannot find module|unable to access jarfile|can't open file .{0,300}no such file/i,
      /Could not import module|cannot load such file --|Bundler::GemNotFound|ERR_MODULE_NOT_FOUND|specified command or file was not found/,
    ],
    isForPods: true,
    explain: (error) => ({
      cause: 'cannot find a module or library that it needs',
      remedy: `Add it to the image, and deploy that under a new tag. ${inPod(error, "also check that command and workingDir fit the image, and that no volume's mountPath hides the directory with the code.")}`,
      commands: [showCommand(error), showMounts(error)],
      // Frameworks also look for optional modules.
      canPass: true,
    }),
  },
  {
    id: 'missing-kernel-module',
    patterns: [
      /modprobe: (?:FATAL: |ERROR: )?[Mm]odule (?<name>[\w-]{1,60}) not found/,
      /do you need to insmod\?|missing kernel module\?|Couldn't load match/,
    ],
    canPass: true,
    explain: (_, { name }) => ({
      cause: `needs ${name ? `the kernel module ${name}` : 'a kernel module'}, which its node has not loaded`,
      remedy:
        'Install and load the module on the node, also in /etc/modules-load.d. For iptables, the image must also use the back end of the node, legacy or nftables.',
      commands: ['lsmod'],
    }),
  },
]
