/** --admission-control-config-file and the plugins' own flags. */
import { defaultTolerationSeconds } from '../../apiserver/admission/default-toleration-seconds/default-toleration-seconds.js'
import { type PodSecurityConfiguration, podSecurityKind } from '../../apiserver/admission/pod-security/configuration.js'
import type { AdmissionChoice } from '../../apiserver/admission/plugins.js'
import { type ConfigKind, readConfigFile } from '../../apiserver/config-file/config-file.js'
import { list, object, type Reader, text, type ValueOf } from '../../apiserver/config-file/shape.js'
import { QuorateError } from '../../base/errors.js'
import type { Flags } from '../../node/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFile, readFlagFile } from '../../node/flags/flag-files.js'

export const admissionFlags = [
  'enable-admission-plugins',
  'disable-admission-plugins',
  'admission-control-config-file',
  'default-not-ready-toleration-seconds',
  'default-unreachable-toleration-seconds',
]

/** Feature gates that are a plugin's. */
export const pluginGates = { MutatingAdmissionPolicy: 'MutatingAdmissionPolicy', PodTopologyLabelsAdmission: 'PodTopologyLabels' } as const

const anything: Reader<unknown> = (value) => value ?? undefined
const shape = object({ plugins: list(object({ name: text, path: text, configuration: anything })) })

const kind: ConfigKind<ValueOf<typeof shape>> = {
  apiVersions: ['apiserver.config.k8s.io/v1', 'apiserver.k8s.io/v1alpha1'],
  kind: 'AdmissionConfiguration',
  read: shape,
}

export function admissionOf(flags: Flags, deps: HostedDeps, isEnabled: (gate: string) => boolean): AdmissionChoice {
  const podSecurity = podSecurityOf(flags, deps)
  const tolerations = defaultTolerationSeconds({
    notReadySeconds: flags.int('default-not-ready-toleration-seconds'),
    unreachableSeconds: flags.int('default-unreachable-toleration-seconds'),
  })
  return {
    enable: flags.list('enable-admission-plugins'),
    disable: [
      ...flags.list('disable-admission-plugins'),
      ...Object.entries(pluginGates).flatMap(([gate, plugin]) => (isEnabled(gate) ? [] : [plugin])),
    ],
    extra: new Map([['DefaultTolerationSeconds', tolerations]]),
    ...(podSecurity ? { podSecurity } : {}),
  }
}

/** The one plugin that has a configuration here; others are refused by name. */
function podSecurityOf(flags: Flags, { resolvePath }: HostedDeps): PodSecurityConfiguration | undefined {
  const flag = 'admission-control-config-file'
  const file = readFlagFile(flags, flag, resolvePath)
  if (file === undefined) return undefined
  const source = `--${flag} ${flags.string(flag)}`
  let found: PodSecurityConfiguration | undefined
  for (const [index, { name, path, configuration }] of readConfigFile(file, source, kind).plugins.entries()) {
    const at = `${source}: plugins[${index}]`
    if (name !== 'PodSecurity')
      throw new QuorateError('BadConfiguration', `${at}.name: the admission plugin ${JSON.stringify(name)} takes no configuration here`, {
        remedy: 'Leave it out; PodSecurity can be configured.',
      })
    // Beside the file that names it, unless it says where.
    const own = path.startsWith('/') ? path : `${flags.string(flag).replace(/[^/]*$/, '')}${path}`
    found =
      configuration === undefined
        ? readConfigFile(readFile(resolvePath(own), flag), `${at}.path ${own}`, podSecurityKind)
        : readConfigFile(JSON.stringify(configuration), `${at}.configuration`, podSecurityKind)
  }
  return found
}
