/** The errors with which any component fails because of its own binary, or of the kernel under it. */
import { components } from '../component.js'
import type { Message } from '../message.js'

export const programMessages = {
  oldLibrary: {
    is: 'cause',
    from: components,
    patterns: [
      /(?<message>undefined symbol: \w+|version .GLIBC_[\d.]+. not found|error while loading shared libraries: [\w.+-]+)/,
      /(?<message>runc did not terminate successfully: exit status 127)/,
    ],
    cause: 'a shared library of {node} is missing, or is too old for {who} or a program that it runs',
    remedy:
      "Install or upgrade that library, which is usually libseccomp for runc and containerd. Or use a build for this release of the node's operating system.",
    confirm: 'runc --version',
    isCommon: true,
  },
  oldKernel: {
    is: 'cause',
    patterns: [
      /(?<message>minimal supported kernel version is .*|Require support for [\w ()]+\(Linux [\d.]+ or newer\)|FATAL: kernel too old)/,
    ],
    cause: 'the kernel of {node} is too old for {who}',
    remedy: 'Upgrade the kernel, or use an earlier release that supports it.',
    confirm: 'uname -r',
  },
} as const satisfies Record<string, Message>

/** An earlier error often explains such a crash, so the table lists these last. */
export const programEffects = {
  damagedBinary: {
    is: 'effect',
    from: components,
    patterns: [/(?<message>signal SIGBUS|SIGILL: illegal instruction|unexpected signal during runtime execution|morestack on g0)/],
    cause: '{who} crashes in its own code, as happens if its binary or a data file is damaged, or does not fit the CPU',
    remedy: "Reinstall its package or image. If it still crashes, check the kernel's log for disk and memory errors, and for a full disk.",
    confirm: 'dmesg -l err,crit | tail; df -h',
    isCommon: true,
    isLikely: true,
  },
  programBug: {
    is: 'effect',
    from: components,
    patterns: [/runtime error: (?<message>invalid memory address or nil pointer dereference|index out of range|slice bounds out of range)/],
    cause: '{who} panics, which is a bug in its code that some input triggers',
    remedy:
      'Undo the upgrade or the change of settings after which it began, or use a release that fixes the bug. The first frames of the stack trace show the code.',
    isSummary: true,
    isLikely: true,
  },
} as const satisfies Record<string, Message>
