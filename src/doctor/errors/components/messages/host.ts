/** The messages with which any program reports that its host lacks a resource. */
import type { Message } from '../message.js'

export const hostMessages = {
  // The kernel reports this limit as a full disk, so the row must precede that one.
  inotifyWatches: {
    is: 'cause',
    patterns: [/(?:inotify_add_watch|inotify|creating watch).{0,300}no space left on device/i],
    cause: '{who} cannot watch files: fs.inotify.max_user_watches is exhausted on {node}',
    remedy: 'Raise that sysctl, also in /etc/sysctl.d. The disk is not full.',
    confirm: 'sysctl fs.inotify.max_user_watches',
  },
  // Neither the disk nor the memory is full, although the kernel says so.
  cgroupsLeaked: {
    is: 'cause',
    patterns: [/mkdir \/sys\/fs\/cgroup\/memory\/\S{1,400}: (?:cannot allocate memory|no space left on device)/],
    cause: 'the kernel of {node} cannot create more memory cgroups, because old kernels leak them',
    remedy: "Reboot the node. To end the leak, upgrade the kernel, or add cgroup.memory=nokmem to the kernel's command line.",
    confirm: 'uname -r; grep memory /proc/cgroups',
  },
  inotifyInstances: {
    is: 'cause',
    patterns: [
      /(?:failed complete|inotify|fsnotify|watcher|Failed to allocate (?:directory watch|manager object)).{0,200}too many open files/i,
    ],
    cause: '{who} cannot watch its configuration: fs.inotify.max_user_instances is exhausted on {node}',
    remedy: 'Raise that sysctl, also in /etc/sysctl.d.',
    confirm: 'sysctl fs.inotify.max_user_instances',
    lasts: true,
  },
  openFiles: {
    is: 'cause',
    patterns: [/too many open files/i],
    cause: '{who} has reached a limit on open files or inotify instances',
    remedy: 'Raise LimitNOFILE of its service, or the sysctl fs.inotify.max_user_instances.',
    confirm: 'sysctl fs.file-nr fs.inotify.max_user_instances',
  },
  diskFull: {
    is: 'cause',
    patterns: [/(?<![\w./@-])(?<file>\/[\w./-]{1,200}): no space left on device/i, /no space left on device/i],
    cause: '{who} cannot write {file|its files}: the disk is full',
    remedy: "Free up space or inodes on that file system. Delete nothing in etcd's data directory.",
    confirm: 'df -h; df -i',
    repeats: 3,
  },
  diskError: {
    is: 'exit',
    patterns: [/(?<![\w./@-])(?<file>\/[\w./-]{1,200}): (?<message>input\/output error|structure needs cleaning|read-only file system)/],
    cause: '{who} cannot use the file system of {file}',
    remedy: "Check the kernel's log for disk errors, and that the file system is mounted writable.",
    confirm: 'findmnt -T {file}; dmesg -l err,crit | tail',
  },
  outOfMemory: {
    is: 'exit',
    patterns: [/runtime: out of memory|cannot allocate memory|result 'oom-kill'|killed by the OOM killer/],
    cause: '{who} has run out of memory',
    remedy: 'Add memory to the node, or stop other programs on it.',
    confirm: 'free -m',
  },
  wrongArchitecture: {
    is: 'cause',
    patterns: [/exec format error/i],
    cause: '{who} runs a binary that is damaged or built for another CPU architecture (exec format error)',
    remedy: "Install the binary or image for the node's architecture.",
    confirm: 'uname -m',
  },
} as const satisfies Record<string, Message>
