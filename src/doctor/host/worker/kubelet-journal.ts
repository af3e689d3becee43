/** Traces the error with which a kubelet exits to the flag, field or condition that causes it. */
import { sh } from '../../../base/shell-word.js'
import { withReason } from '../../findings/check.js'
import { decisiveLine } from '../../errors/components/decisive-line.js'
import { isMessage, matchOf } from '../../errors/components/messages.js'
import { replaceMatch, sedInPlace, sedLiteral } from '../../checks/scripts.js'
import type { HostProblem } from '../service-problem.js'
import { type Kubelet, settingText, thenRestart } from './kubelet.js'
import { configAdvice } from './kubelet-files.js'
import { isUpstream } from './kubelet-setup.js'

/** `quote` is the part of the kubelet's error that ends the cause. */
export type KubeletProblem = HostProblem & { readonly quote?: string | undefined }

export async function journalProblem(kubelet: Kubelet, journal: readonly string[]): Promise<KubeletProblem | undefined> {
  const error = decisiveLine(journal) ?? ''
  if (isMessage(error, 'swap')) return swapProblem(kubelet)
  return flagProblem(kubelet, error) ?? configProblem(kubelet, error)
}

function flagProblem(kubelet: Kubelet, error: string): HostProblem | undefined {
  const unknown = matchOf('unknownFlag', error)?.flag
  // The flag is absent if the user has removed it since the kubelet last started.
  const flag = kubelet.setup.flags.get(unknown ?? matchOf('flagValue', error)?.flag ?? '')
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

function configProblem(kubelet: Kubelet, error: string): KubeletProblem | undefined {
  const { configFiles, flags } = kubelet.setup
  const isWrongMode = isMessage(error, 'kubeletAuthorizationMode') && !flags.has('authorization-mode')
  if (!isWrongMode && !isMessage(error, 'kubeletConfigInvalid')) return undefined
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
