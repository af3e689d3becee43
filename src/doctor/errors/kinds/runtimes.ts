/** The programs that do not fit their shell, their language runtime or their libraries. */
import { inPod, podFields, showCommand } from './advice.js'
import type { Rule } from './failure-kind.js'

const rules: readonly Rule[] = [
  {
    id: 'shell-syntax',
    patterns: [
      /sh: (?:(?:line )?\d+: ){0,2}(?:[Ss]yntax error|Bad substitution|set: Illegal option|\[\[: not found|source: not found)|sh: -c: line \d+: syntax error/,
    ],
    explain: (error) => ({
      cause: 'runs a script that its shell cannot parse',
      remedy:
        'If the script uses the features of bash, run it with bash instead of sh. Otherwise, correct its quotes, and convert Windows line endings. In a manifest, put a script in a block that starts with |, which keeps its line breaks.',
      commands: [showCommand(error)],
    }),
  },
  {
    id: 'jvm-option',
    patterns: [
      /Unrecognized VM option|Invalid (?:maximum|initial) heap size|Initial heap size set to a larger value|Too small (?:initial|maximum) heap|Multiple garbage collectors selected/,
    ],
    explain: (error) => ({
      cause: 'passes the JVM an option that is invalid, or that its version has removed',
      remedy: `Correct or remove it. Write sizes as -Xmx512m, not 512Mi, and keep -Xms at most -Xmx. ${inPod(error, 'the option is in args, or in a variable such as JAVA_OPTS or JAVA_TOOL_OPTIONS.')}`,
      commands: [showCommand(error)],
    }),
  },
  {
    id: 'jvm-cgroups',
    patterns: [/because "anyController" is null|NullPointerException.{0,200}jdk\.internal\.platform\.[Cc]group/],
    explain: () => ({
      cause: "has a JVM that cannot read the cgroup v2 files of the node's kernel",
      remedy: 'Use an image with a current patch release of the JDK. Until then, pass -XX:-UseContainerSupport together with -Xmx.',
    }),
  },
  {
    id: 'memory-too-small',
    patterns: [/fixed memory regions require|requires a machine with at least \d+ megabytes/],
    explain: (error) => ({
      cause: 'needs more memory to start than its container has',
      remedy: inPod(error, 'raise resources.limits.memory above the amount that the error names.'),
      commands: [podFields(error, 'containers[*].resources')],
    }),
  },
  {
    id: 'own-memory-limit',
    patterns: [/Allowed memory size of \d+ bytes exhausted|OOM command not allowed|\] Data too large/],
    canPass: true,
    explain: (error) => ({
      cause: 'has reached a memory limit in its own configuration',
      remedy: `Raise that setting, such as memory_limit in PHP, maxmemory in Redis or the heap of Elasticsearch. ${inPod(error, 'keep resources.limits.memory above it.')}`,
    }),
  },
  {
    id: 'page-size',
    patterns: [/Unsupported system page size/],
    explain: () => ({
      cause: "was built for smaller memory pages than the node's kernel uses, as happens on some ARM nodes",
      remedy: 'Use an image that is built for that page size, or boot the node with a kernel that has pages of 4 KiB.',
    }),
  },
  {
    id: 'bus-error',
    patterns: [/Bus error(?: +\(core dumped\)|\s*$)|terminated by signal 7: Bus error/],
    explain: (error) => ({
      cause: 'is killed by SIGBUS, usually because it uses huge pages or more of /dev/shm than its container has',
      remedy: inPod(
        error,
        'turn huge pages off in the application (huge_pages = off in PostgreSQL), or request hugepages-2Mi in its resources. For /dev/shm, mount an emptyDir with medium: Memory.',
      ),
      commands: [podFields(error, 'containers[*].resources')],
    }),
  },
  {
    id: 'library-versions',
    patterns: [
      /ImportError: cannot import name|AttributeError: module '[\w.]+' has no attribute|TypeError: .{0,200}got an unexpected keyword argument|undefined symbol: /,
      /NoSuchMethodError|NoSuchFieldError|AbstractMethodError|IncompatibleClassChangeError|ERR_REQUIRE_ESM|NODE_MODULE_VERSION|Gem::LoadError/,
    ],
    canPass: true,
    explain: () => ({
      cause: 'loads a library or plugin in another version than its code expects',
      remedy:
        'Pin versions that fit each other, and build the image again, or return to the last tag that worked. Also pin the packages and plugins that the container installs when it starts.',
    }),
  },
  {
    id: 'worker-timeout',
    patterns: [/WORKER TIMEOUT \(pid/],
    canPass: true,
    explain: (error) => ({
      cause: 'kills a worker that takes too long to start or to respond',
      remedy: `Raise Gunicorn's --timeout, or fix the call that blocks. ${inPod(error, 'also raise a low CPU limit, or run fewer workers.')}`,
      commands: [podFields(error, 'containers[*].resources')],
    }),
  },
  {
    id: 'needs-terminal',
    patterns: [/input device is not a TTY|EOFError: EOF when reading a line|cannot enable tty mode/],
    explain: (error) => ({
      cause: 'expects input from a terminal, and has none',
      remedy: `Run it without prompts and without -t. ${inPod(error, 'set stdin: true and tty: true on the container if it needs them.')}`,
    }),
  },
  {
    id: 'no-time-zones',
    patterns: [/unknown time zone [A-Z]\w+\/|ZoneInfoNotFoundError|TimeZoneNotFoundException|TZInfo::DataSourceNotFound/],
    canPass: true,
    explain: () => ({
      cause: 'does not find a time zone, because its image lacks their database or the name is wrong',
      remedy: 'Install the package tzdata in the image, or correct the name of the zone.',
    }),
  },
]

export const runtimeRules: readonly Rule[] = rules.map((rule) => ({ ...rule, isForPods: true }))
