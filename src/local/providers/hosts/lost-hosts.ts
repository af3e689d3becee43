/** Confirms for the user which hosts a lab's recovery or restore gives up. The command on the host still stops while an API server serves. */
import { withoutBrackets } from '../../../base/host-port.js'
import { type Host, withPower } from './driver.js'
import { runEtcd } from './etcd-commands.js'
import type { Lab } from './lab.js'

export interface LostHosts {
  /** The client URLs of the members that the command replaces. */
  readonly memberUrls: readonly string[]
  /** The running hosts whose members the caller has found without a quorum, or restores anyway. */
  readonly checked: readonly Host[]
  /** The names that the user has passed. */
  readonly named: readonly string[]
}

/** Returns the --lost flag for a command on `host`, if it needs one. An address that no running host of the lab has cannot serve. */
export async function lostFlags(lab: Lab, host: Host, { memberUrls, checked, named }: LostHosts): Promise<string[]> {
  const unchecked = (await withPower(lab.hosts(), 'on')).filter(({ name }) => !checked.some((each) => each.name === name))
  const mayServe = unchecked.map((each) => lab.addressOf(each))
  const addresses = memberUrls.map((url) => withoutBrackets(new URL(url).hostname))
  const lost = [...named, ...addresses.filter((address) => !mayServe.includes(address))]
  // The hosts keep the release that created them, and one without the flag asks for no confirmation.
  const isNeeded = lost.length > 0 && (await runEtcd(host, 'recover', '--help')).includes('--lost')
  return isNeeded ? [`--lost=${lost.join(',')}`] : []
}
