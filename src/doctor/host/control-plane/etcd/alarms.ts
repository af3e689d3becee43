import type { EtcdStatus } from '../../../../adm/etcd/health/report.js'
import { sh } from '../../../../base/shell-word.js'
import type { Check, Finding } from '../../../findings/check.js'
import { processSubject } from '../../../objects/subject.js'
import type { Hosts } from '../../host.js'
import { setFlag } from '../edits.js'
import { allInstances, editCommands, type Instance, listFlag } from '../instances.js'
import { etcdCommands, type Operation } from './advice.js'
import { etcdRoster, requireAnswer } from './roster.js'
import { etcdAnswers } from './survey.js'

const quotaFlag = 'quota-backend-bytes'
const defaultQuotaBytes = 2 * 2 ** 30
/** etcd recommends no larger database. */
const quotaBytesMax = 8 * 2 ** 30
const disarm = { quorate: 'alarm disarm', etcdctl: 'alarm disarm' }

/** Finds alarms of the store. It still serves reads then, so the API servers stay ready while every write fails. */
export const storeAlarms: Check<Hosts> = {
  id: 'store-alarms',
  area: 'control-plane',
  title: 'a store that has exceeded its quota or reports corrupt data',
  explanation: {
    reads: 'The alarms of the store.',
    manually: 'List the alarms, and compare the size of the database with its quota. For another etcd cluster, use etcdctl alarm list.',
    commands: ['quorate etcd status'],
  },
  async run(hosts) {
    requireAnswer(await etcdAnswers(hosts))
    const { alarms, members } = await etcdRoster(hosts)
    const statuses = members.flatMap(({ answer, standing }) => (standing ? [] : (answer?.status ?? [])))
    const findings = [...new Set(alarms.map(({ alarm }) => alarm))].map(async (kind) => {
      const names = alarms.filter(({ alarm }) => alarm === kind).map(({ member }) => member)
      const explanation = kind === 'NOSPACE' ? await noSpace(hosts, statuses) : await corrupt(hosts, kind, names)
      const evidence = [...names.map((name) => `member ${name} has the alarm ${kind}`), ...explanation.evidence]
      return { ...explanation, evidence, about: [processSubject('store')], isClusterWide: true as const }
    })
    return Promise.all(findings)
  },
}

type Explanation = Pick<Finding, 'cause' | 'remedy' | 'commands' | 'evidence'>

async function corrupt(hosts: Hosts, alarm: string, names: readonly string[]): Promise<Explanation> {
  return {
    cause: `the store reports the alarm ${alarm} for ${names.join(', ')}`,
    evidence: [],
    remedy: 'Replace the data of that member, and then disarm the alarm (docs/hosts/etcd.md).',
    commands: await etcdCommands(hosts, { quorate: 'status', etcdctl: 'endpoint status --cluster -w table' }),
  }
}

const quotaOf = ({ flags }: Instance): number => Number(flags.get(quotaFlag)) || defaultQuotaBytes

async function noSpace(hosts: Hosts, statuses: readonly EtcdStatus[]): Promise<Explanation> {
  const etcds = (await allInstances(hosts)).filter(({ component }) => component === 'etcd').sort((a, b) => quotaOf(a) - quotaOf(b))
  const largest = (size: (status: EtcdStatus) => number) => Math.max(...statuses.map(size))
  const inUseBytes = largest(({ dbSizeInUseBytes }) => dbSizeInUseBytes)
  const evidence = [`the database has ${largest(({ dbSizeBytes }) => dbSizeBytes)} bytes, of which ${inUseBytes} are in use`]
  const shrink: readonly Operation[] = [
    { quorate: 'defrag', etcdctl: sh`compact ${largest(({ revision }) => revision)} || true`, needsSnapshot: true },
    { quorate: '', etcdctl: 'defrag --cluster --command-timeout 10m' },
  ]
  const [smallest] = etcds
  if (!smallest)
    return {
      cause: 'the store has exceeded its quota and rejects writes',
      evidence,
      remedy:
        'Delete objects that you do not need, or raise the quota (docs/hosts/etcd.md). Then free the unused space and disarm the alarm.',
      commands: await etcdCommands(hosts, ...shrink, disarm),
    }
  const quota = quotaOf(smallest)
  const source = smallest.flags.has(quotaFlag)
    ? `--${quotaFlag}=${quota} in ${smallest.view.shown(smallest.file)} on ${smallest.host.node}`
    : `the default --${quotaFlag} of 2 GiB`
  const cause = `etcd has exceeded its quota, ${source}, and rejects writes with the alarm NOSPACE`
  // Defragmenting alone brings the alarm back soon if the data fills most of the quota.
  const raised = Math.min(quotaBytesMax, Math.max(defaultQuotaBytes, 2 * quota))
  const tooSmall = etcds.filter((etcd) => quotaOf(etcd) < raised && (quota < defaultQuotaBytes || inUseBytes > quota / 2))
  return {
    cause,
    evidence,
    remedy: `${tooSmall.length > 0 ? `Free the unused space, set --${quotaFlag}=${raised} on one member at a time,` : 'Delete objects that you do not need, free the unused space'} and disarm the alarm.`,
    commands: [
      ...(await etcdCommands(hosts, ...shrink)),
      ...tooSmall.flatMap((etcd) => raiseQuota(etcd, raised)),
      ...(await etcdCommands(hosts, disarm)),
    ],
  }
}

/** Waits for the restart, because a member with the old quota raises the alarm again. */
function raiseQuota(etcd: Instance, bytes: number): readonly string[] {
  const [metrics] = listFlag(etcd, 'listen-metrics-urls')
  const metric = `^etcd_server_quota_backend_bytes ${bytes.toExponential().replace(/e.*/, 'e')}`
  const wait = sh`for i in $(seq 120); do curl -s --noproxy '*' ${`${metrics}/metrics`} | grep -q ${metric} && break; sleep 1; done`
  return [...editCommands(etcd, [setFlag(etcd.text, quotaFlag, String(bytes))]), ...(metrics ? [etcd.view.command(wait)] : [])]
}
