/** The operations that the user or the capabilities of a process do not allow. */
import { sh } from '../../../base/shell-word.js'
import { factOf } from '../../logs/facts.js'
import { inPod, isComponent, podFields, showMounts, showSecurityContext } from './advice.js'
import type { Explanation, LoggedError, Rule } from './failure-kind.js'
import { holderOf, pathBeside } from './paths.js'

const denied = ['permission-denied', 'not-permitted'] as const
const openShiftImage =
  'OpenShift runs the container with a random UID in group 0. Use an image that is built for that, or run "chgrp -R 0" and "chmod -R g=u" on its directories in the Dockerfile.'

/** Returns an explanation whose fix is in the securityContext, which a component on a host does not have. */
function inSecurityContext(error: LoggedError, cause: string, step: string): Explanation | undefined {
  if (isComponent(error)) return undefined
  const constraint = error.distribution === 'OpenShift' ? " On OpenShift, the ServiceAccount's SCC must allow that." : ''
  return { cause, remedy: inPod(error, step) + constraint, commands: [showSecurityContext(error)] }
}

/** The operations that need a capability, by the words with which programs report them. */
const capabilities: readonly (readonly [operation: RegExp, capability: string])[] = [
  [/ip6?tables|\bnft\b|RTNETLINK|netlink|SIOC[A-Z]+|TUNSETIFF/, 'NET_ADMIN'],
  [/\bping\b|raw socket|\bicmp|\bpcap/i, 'NET_RAW'],
  [/\bmlock|lock (?:JVM )?memory/i, 'IPC_LOCK'],
  [/ulimit|rlimit/i, 'SYS_RESOURCE'],
  [/audit message/, 'AUDIT_WRITE'],
  [/ptrace/i, 'SYS_PTRACE'],
  [/chroot/i, 'SYS_CHROOT'],
  [/\bmount(?::| failed)|(?:to|cannot|error) mount|unshare|\bbpf\b/i, 'SYS_ADMIN'],
]

export const permissionRules: readonly Rule[] = [
  {
    id: 'privileged-port',
    facts: denied,
    patterns: [
      /(?:\bbind|\blisten|make_sock).{0,100}?(?::|\bport )(?<port>\d{1,5})\b(?![.:]\d)/i,
      /\bbind: permission denied|BindException|SocketException(?: \(13\))?: Permission denied/i,
    ],
    explain(error, { port }) {
      if (Number(port) >= 1024) return undefined
      return inSecurityContext(
        error,
        `may not listen on ${port ? `port ${port}` : 'its port'}, because ports below 1024 need root or the capability NET_BIND_SERVICE`,
        "make it listen on a port such as 8080, and use that as the Service's targetPort. Alternatively, set net.ipv4.ip_unprivileged_port_start to 0 in securityContext.sysctls.",
      )
    },
  },
  {
    id: 'sysctl-denied',
    facts: [...denied, 'read-only-files'],
    patterns: [/\bsysctl\b|\/proc\/sys\//],
    explain: (error) =>
      inSecurityContext(
        error,
        'may not change a kernel setting, because only a privileged container can write to /proc/sys',
        "set the value on the node or in the pod's securityContext.sysctls, or give that container privileged: true and runAsUser: 0.",
      ),
  },
  {
    id: 'change-of-owner',
    facts: denied,
    patterns: [/\b[lf]?(?:chown|chmod|chgrp)\b|chang(?:e|ing) (?:the )?(?:ownership|owner|permissions|group) /i],
    explain: (error) =>
      inSecurityContext(
        error,
        `may not change the owner or mode of ${pathBeside(error, 'not-permitted') ?? pathBeside(error, 'permission-denied') ?? 'its files'}: it is not root, lacks the capability CHOWN, or the volume forbids it`,
        'set securityContext.runAsUser and fsGroup to the owner of the files, so that no change is needed, and keep the data in a subdirectory of the volume. An NFS export needs that owner, and an SMB share needs uid and gid in its mountOptions.',
      ),
  },
  {
    id: 'change-of-user',
    facts: denied,
    patterns: [/\bset(?:res|re|e)?[ug]id\b|\b(?:set|init)groups\b|su-exec|gosu|setpriv|failed switching to|\bsudo: (?!.*audit)|\bsu: /i],
    explain: (error) =>
      inSecurityContext(
        error,
        'may not switch to another user, which needs root with the capabilities SETUID and SETGID',
        "set securityContext.runAsUser to the application's own user, so that it need not switch. Alternatively, start it as root, and add SETUID and SETGID to capabilities.add.",
      ),
  },
  {
    id: 'no-new-privileges',
    patterns: [/"no new privileges" flag is set|sudo: effective uid is not 0/],
    explain: (error) =>
      inSecurityContext(
        error,
        'may not become root with sudo, because the container forbids gaining privileges',
        'do that step in the Dockerfile or in an init container. Alternatively, set allowPrivilegeEscalation: true in its securityContext.',
      ),
  },
  {
    id: 'missing-device',
    patterns: [
      /fuse: device not found|(?<device>\/dev\/(?:net\/tun|fuse|kvm))\b.{0,60}(?:no such (?:file|device)|not found|does not exist)/i,
    ],
    explain: (error, { device = '/dev/fuse' }) =>
      inSecurityContext(
        error,
        `needs the device ${device}, which containers do not get by default`,
        'provide it with a device plugin, or, if you trust the image, with privileged: true. The node must have loaded its kernel module.',
      ),
  },
  {
    id: 'missing-capability',
    facts: denied,
    explain(error) {
      const [, capability] = capabilities.find(([operation]) => operation.test(error.line)) ?? []
      if (!capability) return undefined
      const step = `add ${capability} to securityContext.capabilities.add of the container, and run it as root, because other users do not get added capabilities.`
      return inSecurityContext(error, `lacks the capability ${capability}`, step)
    },
  },
  {
    id: 'file-capabilities',
    facts: ['not-permitted'],
    patterns: [/\bexec (?:user process caused|\S{1,200}: operation not permitted)/],
    explain: (error) =>
      inSecurityContext(
        error,
        'may not start its binary, as happens if that has file capabilities which the container drops',
        'add that capability, usually NET_BIND_SERVICE, to securityContext.capabilities.add, or remove it from the binary with "setcap -r".',
      ),
  },
  {
    id: 'unknown-user',
    patterns: [
      /getpwuid\(\): uid not found|unknown userid \d|(?:cannot find name for|could not look up (?:effective|local)) user ID|No user exists for uid|unknown uid \d/,
      /unable to find user \S+ no matching entries in passwd file/,
    ],
    explain: (error) =>
      inSecurityContext(
        error,
        'runs as a user that /etc/passwd of its image does not have',
        'set securityContext.runAsUser to a user of the image, or add an entry for the UID to /etc/passwd.',
      ),
  },
  {
    id: 'refuses-root',
    patterns: [
      /can ?not (?:be )?run (?:\w+ )?as root|[Rr]unning as root (?:is not|without)|"root" execution of the \w+ server is not permitted|must not be run as root/,
    ],
    canPass: true,
    explain: (error) =>
      inSecurityContext(
        error,
        'refuses to run as root',
        "set securityContext.runAsUser to the application's user, and fsGroup to its group.",
      ),
  },
  {
    id: 'wrong-owner',
    patterns: [/has wrong ownership|(?:must|should) be owned by|is not owned by|detected dubious ownership/],
    explain: (error) =>
      inSecurityContext(
        error,
        'rejects a directory that belongs to another user than the one it runs as',
        'set securityContext.runAsUser to the owner, or use a subdirectory of the volume, which the application creates itself. fsGroup changes only the group. An SMB share needs uid in its mountOptions, and an NFS export must not squash the user.',
      ),
  },
  {
    id: 'mode-too-open',
    patterns: [
      /has (?:group or world access|invalid permissions)|permissions (?:\S+ (?:for|on) \S+ )?are too open|accessible by (?:the )?owner only/i,
    ],
    explain: (error) =>
      inSecurityContext(
        error,
        'rejects a file or directory to which other users have access',
        'set defaultMode: 0400 on a Secret volume. fsGroup adds access for the group at every mount, so remove it, or restore the mode in an init container.',
      ),
  },
  {
    id: 'token-unreadable',
    facts: ['permission-denied'],
    patterns: [/\/run\/secrets\/\S+\/serviceaccount\b/],
    explain: (error) =>
      inSecurityContext(
        error,
        'may not read the token of its ServiceAccount',
        'set securityContext.fsGroup, which lets a user other than root read the token.',
      ),
  },
  {
    id: 'socket-denied',
    isForPods: true,
    facts: ['permission-denied'],
    patterns: [/(?<socket>\/[\w./-]{0,100}(?:docker|containerd|crio)\.sock)\b/],
    explain: (_, { socket }) => ({
      cause: `runs as a user that may not use the socket ${socket}`,
      remedy:
        'Run it as root, or add its user to the group that owns the socket. In a pod, put that group ID in securityContext.supplementalGroups.',
      commands: [sh`ls -ln ${socket}`],
    }),
  },
  {
    id: 'file-permission',
    facts: ['permission-denied'],
    explain(error) {
      const path = pathBeside(error, 'permission-denied')
      // Databases and APIs deny requests in the same words.
      if (/\b403\b|rpc error|permission denied (?:for|to) /i.test(error.line)) return undefined
      if (
        !path &&
        !/\w\/[\w.-]+: permission denied|\b(?:Errno|error) 13\b|\(13\b|code: 13\b|EACCES|IOException|\b(?:mkdir|open|file|directory|folder|touch)\b/i.test(
          error.line,
        )
      )
        return undefined
      const cause = `runs as a user that has no permission for ${path ?? 'a file'}`
      if (isComponent(error)) {
        const remedy =
          'Correct the owner and mode of the file and its directories, and check whether SELinux or AppArmor denies the access.'
        return { cause, remedy, commands: path ? [sh`namei -l ${path}`] : [] }
      }
      return {
        cause,
        remedy: accessTo(error, path),
        commands: [podFields(error, 'securityContext', 'containers[*].securityContext', 'containers[*].volumeMounts')],
        // Programs probe for devices that they can do without.
        canPass: isDevice(path),
      }
    },
  },
  {
    id: 'directory-not-writable',
    patterns: [
      /(?:unable to|cannot|can't|could ?n[o']t|failed to) (?:create|write (?:to|in(?:to)?)) (?:the |a )?(?:\S+ ){0,2}(?:directory|folder)|(?:is not|isn't|must be) write?able/i,
      /unable to open database file|attempt to write a readonly database/,
      /Operating system error number 13 |Wrong volume permissions|file access denied|Unable to create mmap-ed active query log/,
    ],
    explain(error) {
      // Any reason that the line names is better evidence.
      if (isComponent(error) || factOf(error.line) || /exists|not a directory/i.test(error.line)) return undefined
      return {
        cause: 'cannot write to a directory, usually because its user does not own it',
        remedy: accessTo(error, undefined),
        commands: [showSecurityContext(error)],
      }
    },
  },
  {
    id: 'needs-root',
    facts: ['not-permitted'],
    explain: (error) =>
      inSecurityContext(
        error,
        'attempts an operation that its user, its capabilities or its seccomp profile do not allow',
        'compare runAsUser, capabilities.drop and allowPrivilegeEscalation in its securityContext with the needs of the image, and add the missing capability to capabilities.add.',
      ),
  },
  {
    id: 'read-only-file-system',
    facts: ['read-only-files'],
    explain(error) {
      // Start scripts guess at this reason for an optional step.
      if (/file ?system\?/.test(error.line)) return undefined
      const path = pathBeside(error, 'read-only-files')
      const cause = `cannot write ${path ?? 'a file'}, because its file system is read-only`
      const onDisk = 'The kernel also remounts a disk read-only after I/O errors.'
      if (isComponent(error))
        return { cause, remedy: `Use a writable directory, or mount it writable. ${onDisk}`, commands: [sh`findmnt -T ${path ?? '/'}`] }
      const step =
        'mount a writable volume, such as an emptyDir, at that directory. The usual reasons are readOnlyRootFilesystem: true, a mount with readOnly: true, and ConfigMap and Secret volumes, which are always read-only. Copy such files to the emptyDir in an init container.'
      return { cause, remedy: `${inPod(error, step)} ${onDisk}`, commands: [showSecurityContext(error), showMounts(error)] }
    },
  },
]

const isDevice = (path = ''): boolean => /^\/dev\/(?!shm|std)/.test(path)

/** Returns the steps that give a pod's user access to a path. They depend on the kind of storage that holds it. */
function accessTo(error: LoggedError, path: string | undefined): string {
  // A new owner of a device would affect the whole node.
  if (isDevice(path))
    return inPod(error, "provide the device with a device plugin, or add the device's group ID to securityContext.supplementalGroups.")
  const holder = holderOf(error, path)
  const inImage = 'set runAsUser to its owner, change its owner in the Dockerfile, or mount an emptyDir at a directory that it writes to.'
  const chown = 'change the owner there, for example in an init container that runs as root, but only if nothing else uses those files.'
  if (error.distribution === 'OpenShift') return `${openShiftImage} An emptyDir at that directory also makes it writable.`
  if (holder === 'image') return `No volume holds that path, so it is in the image. In the securityContext, ${inImage}`
  if (holder?.hostPath || holder?.nfs)
    return `fsGroup does not apply to volume ${holder.name}, so set runAsUser to the owner of its files, or ${chown}`
  const onVolume = `set securityContext.fsGroup to its group ID if the path is on a volume. hostPath and NFS volumes ignore fsGroup, so ${chown}`
  return holder
    ? inPod(error, onVolume.replace(' if the path is on a volume', ''))
    : `${inPod(error, onVolume)} If the path is in the image, ${inImage}`
}
