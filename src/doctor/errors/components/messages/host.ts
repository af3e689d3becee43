/** The messages with which any program reports that its host lacks a resource. */
import { type Message, shared } from '../message.js'

export const hostMessages = {
  // The kernel reports this limit as a full disk, so the row must precede that one.
  inotifyWatches: shared('inotify-watches', { is: 'cause' }),
  // Neither the disk nor the memory is full, although the kernel says so.
  cgroupsLeaked: {
    is: 'cause',
    patterns: [/mkdir \/sys\/fs\/cgroup\/memory\/\S{1,400}: (?:cannot allocate memory|no space left on device)/],
    cause: 'the kernel of {node} cannot create more memory cgroups, because old kernels leak them',
    remedy: "Reboot the node. To end the leak, upgrade the kernel, or add cgroup.memory=nokmem to the kernel's command line.",
    confirm: 'uname -r; grep memory /proc/cgroups',
  },
  inotifyInstances: shared('inotify-instances', { is: 'cause', lasts: true }),
  openFiles: shared('open-files', { is: 'cause' }),
  diskFull: shared('disk-full', { is: 'cause', repeats: 3 }),
  diskError: {
    is: 'exit',
    patterns: [/(?<![\w./@-])(?<file>\/[\w./-]{1,200}): (?<message>input\/output error|structure needs cleaning|read-only file system)/],
    cause: '{who} cannot use the file system of {file}',
    remedy: "Check the kernel's log for disk errors, and that the file system is mounted writable.",
    confirm: 'findmnt -T {file}; dmesg -l err,crit | tail',
  },
  outOfMemory: shared('out-of-memory', { is: 'exit' }),
  wrongArchitecture: shared('wrong-architecture', { is: 'cause' }),
} as const satisfies Record<string, Message>
