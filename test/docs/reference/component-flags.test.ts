// Generates docs/reference/component-flags.md from the components' flag tables, and fails when the page is out of date.
import { expect, test } from 'vitest'
import { switchedGates } from '../../../src/components/kube-apiserver/flags.js'
import { supportedFields } from '../../../src/components/kubelet/supported-fields.js'
import { componentMain, componentPurposes } from '../../../src/component-base/components/mains.js'
import { featureGates, gatesWithoutEffect } from '../../../src/component-base/features/feature-gates.js'
import { equivalentValues, type FlagDefinition, hasNoEffect, parseFlags } from '../../../src/component-base/flags/flags.js'
import type { DocumentedFlags } from '../../../src/component-base/flags/usage.js'
import { flagsWithoutEffect } from '../../../src/component-base/ignored/flags-without-effect.js'
import { kubernetesMinor } from '../../../src/api/version.js'

const code = (text: string) => `\`${text}\``
const codes = (texts: Iterable<string>) => [...texts].map(code).join(', ')
const flagNames = (definitions: readonly FlagDefinition[]) => codes(definitions.map(({ name }) => `--${name}`))
const byName = (a: FlagDefinition, b: FlagDefinition) => (a.name < b.name ? -1 : 1)

/** Kubernetes flags that are accepted with any value although no component acts on them. */
const withoutEffect = new Set([...Object.keys(flagsWithoutEffect), 'cluster-name', 'configure-cloud-routes', 'kube-api-content-type'])

/** The command handles these before it parses the other flags. */
const handledByCommand = new Set(['help', 'version'])

/** The section on logs describes these once for all components. */
const logFlags = ['v', 'logging-format']

/** Paragraphs about each component's configuration files. */
const configuration: Record<string, string[]> = {
  'kube-apiserver': [
    table(
      ['Flag', 'Kind of file', 'Reloaded when it changes'],
      [
        [
          '`--admission-control-config-file`',
          'AdmissionConfiguration, for PodSecurity and the webhook and policy plugins',
          'Only the files in `staticManifestsDir`',
        ],
        ['`--audit-policy-file`', 'Audit Policy', 'No'],
        ['`--authentication-config`', 'AuthenticationConfiguration', 'Yes, its JWT authenticators'],
        ['`--authorization-config`', 'AuthorizationConfiguration', 'Yes'],
        ['`--encryption-provider-config`', 'EncryptionConfiguration', 'With `--encryption-provider-config-automatic-reload`'],
      ],
    ),
    'See [Securing the API server](../hosts/securing-the-api-server.md) for how to use these files.',
  ],
  'kube-scheduler': [
    '`--config` names a KubeSchedulerConfiguration (`kubescheduler.config.k8s.io/v1`). Leader election flags override the file. [`extenders`](../guides/scheduling.md#adding-an-extender) are supported. Unknown fields and changes to the sorting and binding plugins are errors, unless you pass `--permissive-config`. `parallelism`, rate limits, profiling and `filterTimeout` get a warning.',
  ],
  kubelet: [
    '`--config` names a KubeletConfiguration (`kubelet.config.k8s.io/v1beta1`). The `*.conf` files under `--config-dir` override it in name order, and flags override both. An unknown field is an error.',
    `The supported fields are ${codes([...supportedFields].sort())}. Fields that change no result, such as rate limits and sync periods, get a warning. Any other field is an error if it differs from the default.`,
    'TLS versions before 1.2 are errors, and so is `enforceNodeAllocatable` for anything but pods. `failSwapOn` and `failCgroupV1` are false unless you set them.',
  ],
  'kube-proxy': [
    '`--config` names a KubeProxyConfiguration (`kubeproxy.config.k8s.io/v1alpha1`). The file replaces all configuration flags except `--hostname-override` and the logging flags. Unknown fields get a warning, and so do the fields of other proxy modes, rate limits, profiling, `configSyncPeriod` and `oomScoreAdj`. kube-proxy exits for a feature gate that Kubernetes rejects, and logs an error for any other that it cannot honor.',
  ],
  coredns: ['`--conf` names a Corefile. See [Cluster DNS](dns.md) for the supported plugins.'],
  fleet: [
    '`--config` names a file with a `nodes` list. Each entry has a `name`, and optionally `ip`, `labels`, `annotations`, `taints`, `capacity`, `allocatable`, `unschedulable` and `stopped`. A node with `stopped: true` behaves as if it were powered off.',
  ],
}

/** Differences from Kubernetes that the flag tables do not show. */
const differences: Record<string, string> = {
  'kube-apiserver':
    '`--runtime-config=api/all=true` is an error without `--permissive-config`, because alpha and beta versions are not served. The default of `--cert-dir` is not used: without the flag, a generated certificate is kept only in memory.',
  kubelet:
    'The default of `--container-runtime-endpoint` is not used: the kubelet connects to a runtime only if the flag or the configuration file names one. With `--config`, the defaults of KubeletConfiguration replace those of the flags. They disable anonymous requests and enable webhook authentication and authorization.',
}

function table(header: string[], rows: string[][]) {
  const line = (cells: string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
  return [line(header), `|${'---|'.repeat(header.length)}`, ...rows.map(line)].join('\n')
}

/** Formats the flags, paths and URLs of a help text as code. */
const prose = (text: string) => text.replace(/(?<=^|[ (])(--[a-z][\w.=-]*\w|[a-z+]+:\/\/[\w:/]*|\/\w+|pipe:NAME)/g, code)

function flagRow({ name, type, default: standard }: FlagDefinition) {
  return [code(`--${name}`), code(type), standard && standard !== '[]' ? code(standard) : '']
}

function flagParagraphs(flags: DocumentedFlags) {
  const { definitions, implemented, reference } = flags
  const accepted = definitions.filter(({ name }) => implemented.has(name) && !logFlags.includes(name))
  const others = definitions.filter(({ name }) => !implemented.has(name) && !handledByCommand.has(name)).sort(byName)
  const ignored = reference ? accepted.filter(({ name }) => withoutEffect.has(name)) : []
  // The parser accepts any --read-only-port, but the kubelet then rejects it.
  ignored.push(...others.filter(({ name }) => name !== 'read-only-port' && (name in equivalentValues || hasNoEffect(flags, name))))
  const atDefault = others.filter((flag) => !ignored.includes(flag))
  const supported = reference
    ? [
        `The [Kubernetes reference](${reference}) describes these flags.`,
        table(
          ['Flag', 'Type', 'Default'],
          accepted
            .filter((flag) => !ignored.includes(flag))
            .sort(byName)
            .map(flagRow),
        ),
      ]
    : [
        table(
          ['Flag', 'Type', 'Default', 'Description'],
          accepted.map((flag) => [...flagRow(flag), prose(flag.help ?? '')]),
        ),
      ]
  return [
    ...supported,
    ...(ignored.length > 0 ? [`**Accepted, but without effect:** ${flagNames(ignored.sort(byName))}.`] : []),
    ...(atDefault.length > 0 ? [`**Accepted only at the default value:** ${flagNames(atDefault)}.`] : []),
  ]
}

function section(name: string, flags: DocumentedFlags | undefined) {
  if (!flags) return [`## ${name}`, `${componentPurposes[name]}. All flags are passed to etcd. \`quorate ${name} --help\` lists them.`]
  const files = configuration[name]
  return [
    `## ${name}`,
    flags.description,
    `\`\`\`sh\nquorate ${name} ${flags.example}\n\`\`\``,
    ...flagParagraphs(flags),
    ...(differences[name] ? [differences[name]] : []),
    ...(files ? [`### Configuration files of ${name}`, ...files] : []),
  ]
}

const components = await Promise.all(
  Object.keys(componentPurposes).map(async (name) => ({ name, flags: (await componentMain(name))?.flags })),
)
const tables = components.flatMap(({ flags }) => flags ?? [])

const lacking = (flag: string) => tables.filter(({ implemented }) => !implemented.has(flag)).map(({ component }) => component)

function page() {
  const changeable = (gates: Iterable<string>) => codes([...gates].filter((gate) => !featureGates.get(gate)?.locked).sort())
  const paragraphs = [
    '# Component flags',
    '<!-- page not run: the examples start components on real hosts -->',
    'This page lists the flags, feature gates and configuration files of each component that you can run as `quorate COMPONENT`. It is generated from the source: to update it, run `make docs` instead of editing it.',
    table(
      ['Component', 'Purpose'],
      components.map(({ name }) => [`[${name}](#${name})`, componentPurposes[name] ?? '']),
    ),
    'Write a flag as `--name=value` or `--name value`. A boolean flag takes its value only after `=`, and means true without one. Durations are written like `500ms` or `1h30m`. Every component accepts `--help`, and the five Kubernetes components and `etcd` also accept `--version`.',
    `The Kubernetes components recognize every flag of Kubernetes v1.${kubernetesMinor}. A flag that Quorate does not implement must have its default value, unless it changes no result.`,
    '## Settings without effect',
    'A flag, feature gate or configuration field that changes no result, such as profiling, gets a warning. Any other setting that Quorate cannot honor is an error. A node that had such a setting under release 0.6.0 or earlier still starts, and logs `Ignoring a setting`.',
    '## Log format',
    `The tables below omit two flags: all their components accept \`--v\`, and all except ${lacking('logging-format').map(code).join(' and ')} accept \`--logging-format\`. \`--v\` is 0 by default, and 4 or more adds debug messages.`,
    'Components log text in the format of klog. `--logging-format=json` selects one JSON object for each line, and so does `logging.format` in the configuration file of the kubelet or kube-proxy. The keys are those of Kubernetes: `ts` (milliseconds), `caller`, `msg`, `err`, and `v` on every line that is not an error. `caller` is the name of the component. The error with which a component exits is always text.',
    '## Feature gates',
    'The Kubernetes components accept `--feature-gates` and recognize every gate of Kubernetes. You can set any gate to its default value. Any other value is an error, with these exceptions:',
    [
      `- kube-apiserver implements both values of ${changeable(switchedGates)}. The other components accept them with a warning.`,
      `- Gates for Kubernetes internals and for Windows nodes accept the other value with a warning: ${changeable(gatesWithoutEffect)}.`,
    ].join('\n'),
    ...components.flatMap(({ name, flags }) => section(name, flags)),
  ]
  return `${paragraphs.join('\n\n')}\n`
}

test('docs/reference/component-flags.md is up to date (run "make docs" to update it)', async () => {
  await expect(page()).toMatchFileSnapshot('../../../docs/reference/component-flags.md')
})

test('every component with a table accepts --v, as the page says', () => {
  expect(lacking('v')).toEqual([])
})

test.each(tables)('the example of $component has valid flags', (flags) => {
  const [command = ''] = flags.example.split(' | ')
  expect(() => parseFlags(flags, command.split(' '))).not.toThrow()
})

test("each of Quorate's own flags has a description", () => {
  const undescribed = tables
    .filter(({ reference }) => !reference)
    .flatMap(({ component, definitions, implemented }) =>
      definitions.filter(({ name, help }) => implemented.has(name) && !help).map(({ name }) => `${component} --${name}`),
    )
  expect(undescribed).toEqual([])
})
