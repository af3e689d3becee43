/** Finds the file that an error is about, and the volume that holds it. */
import type { Volume } from '../../../api/types/core-v1.js'
import { mountAround, volumeOf } from '../../../dependencies/settings.js'
import type { FactKind } from '../../logs/facts.js'
import { phrases } from '../../logs/phrases.js'
import type { LoggedError } from './failure-kind.js'

/** Matches an absolute path, unless it is part of a URL or a source location such as "/app/main.go:12". */
const absolutePath = /(?<![\w:/.~-])\/[\w.@+-]{1,100}(?:\/[\w.@+-]{1,100}){0,20}(?![\w.@+-]|\/[\w.]|:\d|: (?:line )?\d)/g
const relativePath =
  /(?:directory|mkdir|open|touch|file|denied:|directory:) ['‘"]([\w.][\w./-]{0,200})['’"]|\b(?:open|stat) ([\w.][\w./-]{0,200}\.\w{1,10}): /
/** Python, Node.js and Ruby put the path within this many characters of the start of the reason. Other programs put it before. */
const afterMax = 50

/** Returns the path next to the words of a fact. A line can also have the paths of a script and of its configuration. */
export function pathBeside({ line }: LoggedError, fact: FactKind): string | undefined {
  const reasonAt = line.search(phrases[fact])
  const paths = [...line.matchAll(absolutePath)]
  const after = paths.find(({ index }) => index > reasonAt && index - reasonAt < afterMax)
  const absolute = (after ?? paths.findLast(({ index }) => index < reasonAt) ?? paths[0])?.[0].replace(/\.+$/, '')
  return absolute ?? relativePath.exec(line)?.slice(1).find(Boolean)
}

/** Returns the volume that holds a path, "image" if none does, or undefined without the pod's settings. */
export function holderOf({ live }: LoggedError, path: string | undefined): Volume | 'image' | undefined {
  if (!live || !path?.startsWith('/')) return undefined
  const mount = mountAround(path, live.container.volumeMounts)
  return mount ? volumeOf(live.pod, mount) : 'image'
}
