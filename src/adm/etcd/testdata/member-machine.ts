/** Presents a member of a test cluster as the member of a host. */
import { spawnSync } from 'node:child_process'
import { dirname } from 'node:path'
import { type EtcdCluster, etcdMissing } from '../../../storage/etcd/testdata/etcd-process.js'
import { nodeFiles } from '../../machine/node-files.js'
import type { MachineService } from '../../service/machine-service.js'
import { currentState } from '../cluster-state.js'
import { ownHost } from '../host-survey.js'
import type { MemberMachine } from '../member-machine.js'
import type { SurveyOptions } from '../survey.js'

export const restoreToolsMissing: string | undefined =
  etcdMissing ?? (['etcdutl', 'etcdctl'].every((tool) => spawnSync(tool, ['version']).error) ? 'etcdctl is not installed' : undefined)

/** Call it while a member of the cluster responds. */
export async function memberMachine(cluster: EtcdCluster, index: number, survey: SurveyOptions): Promise<MemberMachine> {
  const clientUrl = cluster.endpoints[index] ?? ''
  const flags: Readonly<Record<string, string | undefined>> = {
    name: `m${index}`,
    'initial-advertise-peer-urls': (await currentState(survey)).members[index]?.member.peerUrls[0],
    'advertise-client-urls': clientUrl,
    'data-dir': `/m${index}`,
  }
  const stop = (): Promise<void> => cluster.signal(index, 'SIGKILL')
  const service = { logs: '', stop, start: () => stop().then(() => cluster.start(index)) }
  const files = nodeFiles(dirname(cluster.dataDir(index)))
  const member = { runsAs: 'service' as const, flag: (name: string) => flags[name] }
  return {
    files,
    clock: survey.clock,
    survey: { ...survey, access: { endpoints: [clientUrl] }, host: ownHost(member, files, survey.clock) },
    print: () => undefined,
    member,
    service: service as unknown as MachineService,
  }
}
