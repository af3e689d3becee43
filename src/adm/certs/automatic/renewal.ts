/** One run of automatic renewal. It can be interrupted at any point, and the next run does the rest. */
import { join } from 'node:path'
import { timestamp } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import { lifetimeOf } from '../../../pki/key-pair-store.js'
import { withHostLock } from '../../machine/host-lock.js'
import type { TaskContext } from '../../timers/task.js'
import { repairPair } from '../pair-files.js'
import { leaves } from '../specs.js'
import { planRenewal, type RenewalSettings } from './plan.js'
import type { Turn } from './turn.js'

export interface RenewingNode extends Pick<TaskContext, 'files' | 'clock' | 'print'> {
  takeTurn(): Promise<Turn | undefined>
  restartKubeconfigReaders(): Promise<void>
  waitForKubeconfigReaders(): Promise<void>
}

/** Exists from before a kubeconfig changes until its readers have restarted. A reboot restarts them too, and empties /run. */
const restartMarker = '/run/quorate-renewal-needs-restart'

/** Renews the certificates that are due. Returns the reasons why some of them cannot be renewed. */
export async function renewDueCertificates(node: RenewingNode, settings: RenewalSettings): Promise<readonly string[]> {
  const { files, clock, print } = node
  const { renewals, isUrgent, problems } = planRenewal(files, settings, clock.now())
  // Components that still use their old certificates can be arbitrarily close to the end of them.
  const mustProceed = isUrgent || files.exists(restartMarker)
  if (renewals.length === 0 && !mustProceed) return problems
  let turn: Turn | undefined
  let obstacle = 'another node is renewing its certificates'
  try {
    turn = await node.takeTurn()
  } catch (error) {
    obstacle = `the API does not show whether another node is renewing: ${messageOf(error)}`
  }
  if (!turn) print(`${mustProceed ? 'The renewal cannot wait, although' : 'The renewal waits for the next run, because'} ${obstacle}`)
  if (!turn && !mustProceed) return problems
  try {
    return await withHostLock(node, () => renewWithLock(node, settings))
  } finally {
    await turn?.release()
  }
}

async function renewWithLock(node: RenewingNode, settings: RenewalSettings): Promise<readonly string[]> {
  const { files, clock, print } = node
  // An interrupted `certs renew` can leave a new key next to the old certificate.
  for (const { file } of leaves) repairPair(files, join(settings.certificatesDir, file))
  // The command that held the lock may have replaced the files.
  const { renewals, problems } = planRenewal(files, settings, clock.now())
  const failures: string[] = []
  for (const { credential, pem } of renewals) {
    try {
      if (credential.kind === 'kubeconfig') files.write(restartMarker, '')
      credential.replace(pem)
      const copies = credential.path.endsWith('admin.conf') ? '. Copies of it, such as ~/.kube/config, keep their old expiration date' : ''
      print(`Renewed ${credential.path} until ${timestamp(lifetimeOf(pem).toMs)}${copies}`)
    } catch (error) {
      failures.push(`cannot write ${credential.path}: ${messageOf(error)}`)
    }
  }
  if (files.exists(restartMarker)) {
    await node.restartKubeconfigReaders()
    // A component that stays down must not make every later run restart the others.
    files.remove(restartMarker)
    await node.waitForKubeconfigReaders()
    print('Restarted the components that use the renewed kubeconfig files')
  }
  return [...problems, ...failures]
}
