/** The messages of etcd 3.2 to 3.6. The API server quotes some of them. */
import type { Message } from '../message.js'

const restore =
  'Copy the data directory before you change it. If the other members have quorum, remove this member and add it again with an empty directory. Otherwise, restore a snapshot.'
const rejoin = 'Remove the member from the cluster, move its data directory aside, and add it again with --initial-cluster-state=existing.'
const listData = 'ls -lR /var/lib/etcd/member'

export const etcdMessages = {
  etcdDataDamaged: {
    is: 'cause',
    from: ['etcd'],
    patterns: [
      /failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\]\.snap\.db)|snap: snapshot file doesn't exist|failed to recover v3 backend/,
      /(?:walpb|wal|snap): (?:crc mismatch|file not found|snapshot (?:not found|mismatch)|max entry size|slice bounds)|read wal error|failed to read WAL/,
      /freepages: failed to get all reachable pages|invalid freelist page|page \d+ already freed|invalid page type|Page expected to be/i,
      /(?:open database|open backend|snap\/db).{0,200}(?:invalid database|checksum error|file size too small|version mismatch)/,
      /unexpected fault address|store\.keyindex: put with unexpected smaller revision|cannot unmarshal event|failed to unmarshal mvccpb/,
    ],
    cause: "etcd's data is damaged, as happens after a power loss, a full disk or a disk error",
    remedy: restore,
    confirm: listData,
  },
  etcdLogLost: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/tocommit\(\d+\) is out of range|member \S+ has already been bootstrapped/],
    cause: 'etcd has lost its data, but the cluster still lists it as a member that has already been bootstrapped',
    remedy: rejoin,
    confirm: listData,
  },
  etcdCorruptAlarm: {
    is: 'cause',
    from: ['etcd', 'kube-apiserver'],
    patterns: [/etcdserver: corrupt cluster|found data inconsistency with peers|"alarm":"CORRUPT"/],
    cause: "an etcd member's data is corrupt: it differs from that of the other members",
    remedy: `Find the member with "etcdctl alarm list". ${restore}`,
    repeats: 3,
    blames: ['etcd'],
  },
  etcdQuota: {
    is: 'cause',
    patterns: [/database space exceeded|etcdserver: no space|alarm:? ?NOSPACE|"alarm":"NOSPACE"|message exceeded backend quota/],
    cause: "etcd's database has exceeded its space quota, so etcd rejects writes (NOSPACE)",
    remedy: 'Save a snapshot, compact and defragment each member, raise --quota-backend-bytes if needed, and disarm the alarm.',
    confirm: 'du -h /var/lib/etcd/member/snap/db',
    repeats: 3,
    blames: ['etcd'],
  },
  etcdMemberRemoved: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/member has been permanently removed from the cluster|data-dir used by this member must be removed/],
    cause: 'this etcd member has been removed from its cluster, but still starts with its old data',
    remedy: 'Move its data directory aside, and add it again as a new member with --initial-cluster-state=existing.',
    lasts: true,
  },
  etcdClusterId: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/cluster ID mismatch/i],
    cause: 'etcd members belong to different clusters (cluster ID mismatch), because one has old data or started a new cluster',
    remedy: `Save a snapshot of each, and decide which cluster has the right data. Then replace each member of the other: ${rejoin}`,
    repeats: 3,
  },
  etcdMemberList: {
    is: 'cause',
    from: ['etcd'],
    patterns: [
      /error validating peerURLs.{0,1200}(?<message>member count is unequal|unmatched member|no match found)/,
      /member count is unequal/,
    ],
    cause: "--initial-cluster of etcd differs from the cluster's member list",
    remedy: 'Add the member with "etcdctl member add" first, remove stale members, and list exactly the current members in the flag.',
  },
  etcdInitialCluster: {
    is: 'cause',
    from: ['etcd'],
    patterns: [
      /(?<message>couldn't find local name.*|--initial-cluster (?:has|must include) .*|failed to resolve \S+ to match --initial-cluster.*)/,
    ],
    cause: '--name and --initial-advertise-peer-urls of etcd do not match its entry in --initial-cluster',
    remedy: 'Use the same name and peer URL in all three flags.',
  },
  etcdFlagTwice: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/conflicting environment variable.{0,80}is shadowed by corresponding command-line flag/],
    cause: 'etcd gets a setting both as a flag and as an ETCD_ variable',
    remedy: "Remove the flags from the unit's ExecStart that its EnvironmentFile also sets, and restart etcd.",
  },
  etcdListenName: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/expected IP in URL for binding \((?<url>[^)]{1,200})\)/],
    cause: 'etcd cannot listen on {url}, because a listen URL needs an IP address',
    remedy: "Use the node's IP address in --listen-peer-urls and --listen-client-urls. The advertised URLs can keep the name.",
  },
  etcdVersion: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/cluster cannot be downgraded|invalid downgrade|incompatible with current running cluster|illegal v2store content/],
    cause: "etcd's version does not fit its data or the other members",
    remedy: 'Run the version that wrote the data, and change it by one minor version at a time.',
  },
  etcdArchitecture: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/without ETCD_UNSUPPORTED_ARCH|on unsupported architecture since ETCD_UNSUPPORTED_ARCH is not set/],
    cause: "this release of etcd does not support the node's CPU architecture",
    remedy: 'Use a later release, or set ETCD_UNSUPPORTED_ARCH to the name of the architecture.',
    confirm: 'uname -m',
  },
  etcdLocked: {
    is: 'cause',
    from: ['etcd'],
    patterns: [/db file is flocked by another process|another etcd process is using|file already locked/],
    cause: 'etcd cannot open its data directory, which another etcd process has locked',
    remedy: 'Stop the other process. Do not delete any file.',
    confirm: 'pgrep -a etcd',
  },
  etcdPeersDown: {
    is: 'effect',
    from: ['etcd'],
    patterns: [
      /(?:health check for peer|prober (?:detected|found) unhealthy|could not get cluster response|cannot get the version of member|failed to (?:reach the peer|get cluster response|dial)).{0,400}dial tcp (?<peer>\S{1,100}:\d+): (?<message>[\w /:]+)/,
      /cannot fetch cluster info from peer urls/,
    ],
    cause: 'etcd cannot reach its peer {peer|members}',
    remedy:
      'Without a majority of its members, etcd has no quorum. Start that member, and allow port 2380 between the members. If it is gone for good, remove it from the member list, or restore a snapshot if there is no quorum.',
    confirm: 'curl -k -m 5 https://{peer}/version',
    blames: ['etcd'],
  },
  etcdClockDrift: {
    is: 'warning',
    from: ['etcd'],
    patterns: [/clock difference against peer|prober found high clock drift/],
    cause: 'the clocks of the etcd members differ by more than a second',
    remedy: 'Synchronize the clocks of all nodes.',
    confirm: 'timedatectl',
  },
  etcdNoLeader: {
    is: 'effect',
    from: ['etcd', 'kube-apiserver'],
    patterns: [
      /is starting a new election at term|etcdserver: no leader|no leader at term|RAFT NO LEADER|failed to publish local member|publish error/,
    ],
    cause: 'etcd has no leader, because a majority of its members is down or unreachable (no quorum)',
    remedy: 'Start the other members, and allow port 2380 between them. If too few can return, restore a snapshot.',
    blames: ['etcd'],
  },
  etcdSlow: {
    is: 'warning',
    from: ['etcd'],
    patterns: [
      /slow fdatasync|(?:request|entries|ReadIndex response|\)|") took too long|sync duration of|failed to send out heartbeat on time|server is likely overloaded/,
    ],
    cause: 'etcd is slow, usually because its disk is slow or its host is overloaded',
    remedy: "Check the latency of etcd's disk, and the load on the CPUs and memory. etcd needs an SSD of its own.",
    confirm: 'vmstat 1 5',
  },
  etcdTimeout: {
    is: 'effect',
    patterns: [/etcdserver: (?:request timed out|leader changed|too many requests)/],
    cause: 'requests of {who} time out in etcd, which is slow or has no quorum',
    remedy: "Start a majority of etcd's members. If they run, move their data to a faster disk, or move other load off their nodes.",
    blames: ['etcd'],
  },
} as const satisfies Record<string, Message>
