/** Reads the local etcd member's flags from its static pod, or from its service on a dedicated etcd host. */
import type { NodeFiles } from '../machine/node-files.js'
import { manifestPath } from '../manifests/manifests.js'

export const memberManifestPath = manifestPath('etcd')
/** The file that sets ETCD_ARGS on a host without a kubelet. */
export const memberServicePath = '/etc/etcd/etcd.env'

export interface OwnMember {
  readonly runsAs: 'pod' | 'service'
  /** Returns the value of a flag, or undefined if it is not set. */
  flag(name: string): string | undefined
}

export function ownMember(files: NodeFiles): OwnMember | undefined {
  const manifest = files.read(memberManifestPath)
  const text = manifest ?? files.read(memberServicePath)
  if (text === undefined) return undefined
  return { runsAs: manifest === undefined ? 'service' : 'pod', flag: (name) => flagIn(text, name) }
}

/** Returns the text with its comments blanked out, so that offsets stay the same. */
export function withoutComments(text: string): string {
  return text.replace(/(?<!\S)#.*/g, (comment) => ' '.repeat(comment.length))
}

/**
 * Finds the last "--name=value" outside comments, which is the one that takes effect. It searches the text instead of parsing it,
 * because the etcd commands must work while a manifest is broken.
 */
function lastFlag(text: string, name: string): RegExpExecArray | undefined {
  return [...withoutComments(text).matchAll(new RegExp(`--${name}=([^\\s"']+)`, 'g'))].at(-1)
}

/** Returns the value of a flag in a manifest or a file of flags. */
export function flagIn(text: string, name: string): string | undefined {
  return lastFlag(text, name)?.[1]
}

/** Returns the text with these flags set. A new flag is inserted after --initial-cluster, which every member has. */
export function withMemberFlags(text: string, flags: Readonly<Record<string, string>>): string {
  return Object.entries(flags).reduce((before, [name, value]) => {
    const present = lastFlag(before, name)
    if (present) return `${before.slice(0, present.index)}--${name}=${value}${before.slice(present.index + present[0].length)}`
    const anchor = lastFlag(before, 'initial-cluster')
    if (!anchor) return before
    const end = anchor.index + anchor[0].length
    // In a manifest a flag is an item of a list, which may be in quotes; in a file of flags it is a word.
    const [item, quote = ''] = /^\s*- +(["']?)$/.exec(before.slice(before.lastIndexOf('\n', end - 1) + 1, anchor.index)) ?? []
    return `${before.slice(0, end)}${item === undefined ? ' ' : `${quote}\n${item}`}--${name}=${value}${before.slice(end)}`
  }, text)
}
