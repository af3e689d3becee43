/** The kubelet of one host as its checks see it, and the commands that change its settings. */
import { sh } from '../../../base/shell-word.js'
import type { Finding } from '../../findings/check.js'
import type { Hosts } from '../host.js'
import { perHost, type VisibleHost } from '../per-host.js'
import { replaceMatch, sedInPlace, sedLiteral } from '../../checks/scripts.js'
import { listeners, ownerOf, type PortOwner } from '../sockets.js'
import { type KubeletSetup, kubeletSetup, type Setting } from './kubelet-setup.js'

export interface Kubelet extends VisibleHost {
  readonly setup: KubeletSetup
  readonly port: number
  /** True if it listens on its port. A kubelet in a crash loop is running at times, but never gets that far. */
  readonly isUp: boolean
  /** The other process that listens on its port. */
  readonly rival?: PortOwner
}

/** Returns undefined for a host without a kubelet, and for a node of `quorate up`, whose kubelet is part of the node's process. */
export async function kubeletOn(host: VisibleHost): Promise<Kubelet | undefined> {
  const setup = host.view.canRun ? await kubeletSetup(host.view) : undefined
  if (!setup) return undefined
  const { unit } = setup
  const port = Number(setup.setting('port')?.value) || 10_250
  const listener = (await listeners(host.view)).find((each) => each.port === port)
  // Without a unit, the kubelet's process is unknown.
  const owner = listener && unit && unit.loadState !== 'not-found' ? await ownerOf(host.view, listener) : undefined
  const rival = owner?.pid === unit?.pid || owner?.service === 'kubelet' ? undefined : owner
  const isUp = setup.setting('enableServer')?.value === 'false' ? unit?.isRunning !== false : listener !== undefined && !rival
  return { ...host, setup, port, isUp, rival }
}

/** Returns the `run` function of a check that inspects each kubelet separately. */
export function perKubelet(inspect: (kubelet: Kubelet, all: Hosts) => Promise<readonly Finding[]>): (all: Hosts) => Promise<Finding[]> {
  return perHost(async (host, all) => {
    const kubelet = await kubeletOn(host)
    return kubelet ? inspect(kubelet, all) : []
  })
}

/** Returns, for example, "staticPodPath in /var/lib/kubelet/config.yaml on cp-1". */
export const settingText = ({ node }: Kubelet, { name, file }: Setting): string => `${name} in ${file} on ${node}`

/** Returns the commands that run a script on the host and then restart the kubelet. `file` is the file of the setting that it edits. */
export function thenRestart({ view, setup }: Pick<Kubelet, 'view' | 'setup'>, script: string, file = ''): readonly string[] {
  const isUnitChanged = setup.unit?.needsReload || setup.unit?.files.includes(file)
  return [view.command(script), view.command(`${isUnitChanged ? 'systemctl daemon-reload && ' : ''}systemctl restart kubelet`)]
}

/** Returns the commands that change a flag or a field. */
export function change(kubelet: Pick<Kubelet, 'view' | 'setup'>, { name, value, file }: Setting, to: string): readonly string[] {
  const before = `${sedLiteral(name.split('.').at(-1) ?? '')}\\W+`
  return thenRestart(kubelet, replaceMatch(file, `(${before})${sedLiteral(value)}`, to), file)
}

/** Returns the commands that set a top-level field, whether or not the configuration has it. */
export function setField(kubelet: Kubelet, field: string, to: string): readonly string[] {
  const setting = kubelet.setup.setting(field)
  if (setting) return change(kubelet, setting, to)
  const file = kubelet.setup.configFiles[0]?.path
  return file ? thenRestart(kubelet, sedInPlace(file, sh`-e ${`$a ${field}: ${to}`} -e ${`/^${field}:/d`}`)) : []
}
