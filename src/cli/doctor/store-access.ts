/** Lets the doctor query the store in the same way as `quorate etcd status`. */
import { clusterStateOf } from '../../adm/etcd/cluster-state.js'
import { surveyMembers } from '../../adm/etcd/survey.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { Patient } from '../../doctor/doctor.js'
import { surveyOf } from '../adm/etcd-options.js'

/** Adds access to the store if it is known to run. Other checks report a store that is down. */
export function withStore(machines: Patient['machines']): Patient['machines'] {
  const { cluster } = machines
  const parts = cluster === undefined ? machines.hosts.flatMap(({ components }) => components) : machines.shared
  const isRunning = parts.some(({ name, isServing }) => isServing && (name === 'store' || name === 'etcd'))
  return isRunning ? { ...machines, storeAlarms: () => alarmsOf(cluster) } : machines
}

async function alarmsOf(cluster: string | undefined): Promise<readonly { member: string; alarm: string }[]> {
  try {
    const answers = await surveyMembers(surveyOf({ cluster }))
    if (!answers.some(({ status }) => status)) throw new Error(answers.map(({ fault }) => fault).join('; '))
    return clusterStateOf(answers).alarms
  } catch (error) {
    throw new QuorateError('EtcdUnreachable', `cannot query the store: ${messageOf(error)}`, { cause: error })
  }
}
