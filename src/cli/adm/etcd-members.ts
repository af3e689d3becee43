/** `quorate etcd members` and `member remove|promote`. */
import type { Command } from 'commander'
import { currentState } from '../../adm/etcd/cluster-state.js'
import { hexId } from '../../adm/etcd/health/report.js'
import { promoteLearner, removeMember } from '../../adm/etcd/membership.js'
import { changeMembers, findMember } from '../../adm/etcd/operations.js'
import { kubeconfigPath } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import type { NodeFiles } from '../../adm/machine/node-files.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Node } from '../../api/types/core-v1.js'
import { controlPlaneLabel } from '../../api/well-known.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { table } from '../../base/table.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { withExamples } from '../../component-base/help-examples.js'
import { outputOption } from '../local/output.js'
import { type AccessFlags, controlPlaneFiles, surveyOf, withAccess, withExplicitAccess, withWriteAccess } from './etcd-options.js'

export function addMembers(etcd: Command): void {
  const members = withAccess(etcd.command('members').description('List the etcd members, including those that are down'))
    .addOption(outputOption())
    .action(showMembers)
  withExamples(members, [['quorate etcd members', 'List the members from a control plane node']])
  addMemberChanges(etcd.command('member').description('Remove or promote an etcd member'))
}

async function showMembers(flags: AccessFlags & { output?: 'json' }): Promise<void> {
  const members = (await currentState(surveyOf(flags))).members.map(({ id, member }) => ({ ...member, id }))
  if (flags.output === 'json') return console.log(JSON.stringify(members))
  const rows = members.map(({ id, name, peerUrls, clientUrls, isLearner }) => [
    id,
    name === '' ? 'unstarted' : 'started',
    name,
    peerUrls.join(','),
    clientUrls.join(','),
    String(isLearner),
  ])
  console.log(table([['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'CLIENT ADDRS', 'IS LEARNER'], ...rows]))
}

function addMemberChanges(member: Command): void {
  const remove = withExplicitAccess(
    member.command('remove').description('Remove an etcd member, for example after its host has failed permanently'),
  )
    .argument('<member>', 'Name or ID of the member')
    .option('--delete-node', 'Also delete the control plane Node that has the same name')
    .action(runRemove)
  withExamples(remove, [
    ['quorate etcd member remove cp-2 --delete-node', 'Remove the member and the Node of a control plane host that has failed permanently'],
  ])
  const promote = withWriteAccess(member.command('promote').description('Promote a learner to a voting member'))
    .argument('<member>', 'Name or ID of the member')
    .action((target: string, flags: AccessFlags) =>
      changeMembers(surveyOf(flags), async (members, known) => {
        const found = findMember(known, target)
        await withEtcdError(promoteLearner(members, found.id, realClock()), `cannot promote member ${found.name || target}`)
        console.log(`member ${found.name} (${hexId(found.id)}) promoted`)
      }),
    )
  withExamples(promote, [['quorate etcd member promote cp-3', 'Promote the learner cp-3 after it has caught up with the leader']])
}

async function runRemove(target: string, { deleteNode, ...access }: AccessFlags & { deleteNode?: true }): Promise<void> {
  let unknown: unknown
  const name = await changeMembers(surveyOf(access), async (members, known) => {
    const found = findMember(known, target)
    await withEtcdError(removeMember(members, found.id, realClock()), `cannot remove member ${found.name || target}`)
    console.log(`member ${found.name || 'unstarted'} (${hexId(found.id)}) removed`)
    return found.name
  }).catch((error: unknown) => {
    if (!deleteNode || !(error instanceof QuorateError) || error.code !== 'TargetUnknown') throw error
    // The Node can outlive its member after an interrupted removal or a snapshot restore.
    unknown = error
    return target
  })
  if (deleteNode && name !== '' && !(await deleteControlPlane(name, controlPlaneFiles(access))) && unknown) throw unknown
}

/** Deletes a control plane Node. Returns false if there is none with this name. */
async function deleteControlPlane(name: string, files: NodeFiles): Promise<boolean> {
  const client = clusterClient(files, [kubeconfigPath('admin')])
  try {
    const nodes = client.resource<Node>(resources.nodes)
    const { metadata } = await nodes.get('', name)
    if (metadata.labels?.[controlPlaneLabel] === undefined) return false
    await ignoreNotFound(nodes.delete('', name, { preconditions: { uid: metadata.uid ?? '' } }))
    console.log(`node "${name}" deleted`)
    return true
  } catch (error) {
    if (hasReason(error, 'NotFound')) return false
    throw error
  } finally {
    await client.close()
  }
}

/** Wraps the error of a membership change in a QuorateError that includes etcd's message. */
async function withEtcdError(change: Promise<void>, what: string): Promise<void> {
  try {
    await change
  } catch (error) {
    throw new QuorateError('EtcdRefused', `${what}: ${messageOf(error)}`, {
      remedy: 'Run "quorate etcd status" to check the members.',
      cause: error,
    })
  }
}
