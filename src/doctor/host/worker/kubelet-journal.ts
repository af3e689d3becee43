/** Traces the error with which a kubelet exits to the flag, field or condition that causes it. */
import { sh } from '../../../base/shell-word.js'
import { withReason } from '../../check.js'
import { errorLine } from '../../log-lines.js'
import { clipped } from '../../text.js'
import { replaceMatch, sedInPlace, sedLiteral } from '../scripts.js'
import type { HostProblem } from '../service-problem.js'
import { type Kubelet, settingText, thenRestart } from './kubelet.js'
import { configAdvice } from './kubelet-files.js'
import { isUpstream } from './kubelet-setup.js'

/** `quote` is the part of the kubelet's error that ends the cause. */
export type KubeletProblem = HostProblem & { readonly quote?: string | undefined }

/** Returns the error that ended a run, without the logger's prefixes, or else the last complaint. */
export function decisiveLine(journal: readonly string[]): string | undefined {
  const fatal = journal.findLast((line) => /^(?:quorate: |Error: |F\d{4} |panic: )|"command failed"/.test(line))
  if (!fatal) return errorLine(journal.filter((line) => !/^[IW]\d{4} /.test(line)))
  const quoted = /"command failed" err="(.*)"/.exec(fatal)?.[1]?.replaceAll('\\"', '"')
  return clipped(quoted ?? fatal.replace(/^(?:quorate: |Error: |F\d{4} [^\]]*\] )/, ''))
}

export async function journalProblem(kubelet: Kubelet, journal: readonly string[]): Promise<KubeletProblem | undefined> {
  const error = decisiveLine(journal) ?? ''
  if (/running with swap on/i.test(error)) return swapProblem(kubelet)
  return flagProblem(kubelet, error) ?? configProblem(kubelet, error)
}

function flagProblem(kubelet: Kubelet, error: string): HostProblem | undefined {
  const [, unknown, invalid] = /unknown flag: --([\w.-]+)|(?:for "|cannot use |needs an argument: )--([\w.-]+)/.exec(error) ?? []
  // The flag is absent if the user has removed it since the kubelet last started.
  const flag = kubelet.setup.flags.get(unknown ?? invalid ?? '')
  if (!flag) return undefined
  const isBare = flag.value === 'true' && !kubelet.setup.commandLine.includes(`${flag.name}=true`)
  // The end of the word matters: --container-runtime is also the start of --container-runtime-endpoint.
  const pattern = `${sedLiteral(flag.name)}${isBare ? '' : `[= ]+${sedLiteral(flag.value)}`}([^[:alnum:]=-]|$)`
  return {
    cause: `the kubelet rejects the ${unknown ? 'unknown flag' : 'value of'} ${settingText(kubelet, flag)}`,
    mentions: [{ role: 'flag', text: unknown }],
    evidence: [],
    remedy: 'Correct or remove the flag, and restart the kubelet. These commands remove it.',
    commands: thenRestart(kubelet, replaceMatch(flag.file, pattern, ''), flag.file),
  }
}

const configError =
  /failed to (?:load|validate|merge) kubelet (?:config|drop-?in)|invalid configuration: (?!no configuration|\[?unable to read)/i

function configProblem(kubelet: Kubelet, error: string): KubeletProblem | undefined {
  const { configFiles, flags } = kubelet.setup
  // The Kubernetes kubelet does not validate this field, and fails when it builds its authorizer.
  const isWrongMode = /unknown authorization mode/.test(error) && !flags.has('authorization-mode')
  if (!isWrongMode && !configError.test(error)) return undefined
  const detail = error.replace(/^.*(?:invalid configuration: |error:? |failed to run Kubelet: )/, '')
  const flag = [...flags.values()].find(({ name }) => detail.includes(`(${name})`))
  if (flag)
    return {
      ...withReason(`${settingText(kubelet, flag)} is invalid`, detail),
      quote: detail,
      evidence: [],
      remedy: 'Correct the flag, and restart the kubelet.',
    }
  const mentioned = configFiles.findLast(
    ({ path, document = {} }) => error.includes(path) || Object.keys(document).some((key) => detail.includes(key)),
  )
  const file = mentioned ?? configFiles[0]
  return (
    file && {
      ...withReason(`the kubelet configuration ${file.path} on ${kubelet.node} is invalid`, detail),
      quote: detail,
      evidence: [],
      ...configAdvice(kubelet, file.path),
    }
  )
}

/** Reports swap unless failSwapOn is false. It defaults to true only in the Kubernetes kubelet. */
export async function swapProblem({ node, view, setup }: Kubelet): Promise<HostProblem | undefined> {
  if ((setup.setting('failSwapOn')?.value ?? String(isUpstream(setup))) === 'false') return undefined
  const [, ...areas] = ((await view.file('/proc/swaps')) ?? '').trim().split('\n')
  if (areas.length === 0) return undefined
  return {
    cause: `swap is on at ${node} (${areas.map((line) => line.split(/\s/)[0]).join(', ')}), and the kubelet does not start with swap unless failSwapOn is false`,
    evidence: [],
    remedy: `Turn swap off, also in /etc/fstab. To keep swap, set failSwapOn to false in ${setup.configFiles[0]?.path ?? 'the configuration'} instead.`,
    commands: [`swapoff -a && ${sedInPlace('/etc/fstab', sh`-E ${'/^[^#].*\\sswap\\s/s/^/#/'}`)}`, 'systemctl restart kubelet'].map(
      view.command,
    ),
  }
}
