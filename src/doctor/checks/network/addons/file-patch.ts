/** Builds the command that edits a file in a ConfigMap. The file can hold credentials, so the command contains only the new words. */
import { sh } from '../../../../base/shell-word.js'
import { kubectlOn } from '../../../objects/kubectl.js'
import type { Subject } from '../../../objects/subject.js'

/** One key of a ConfigMap, as the doctor read it. */
export interface ConfigMapFile {
  readonly configMap: Subject
  readonly resourceVersion: string | undefined
  readonly key: string
  readonly text: string
}

/**
 * Returns the command that turns the file into `edited`, which must differ in only one place. A Go template copies the rest of the file
 * when the command runs. The patch fails with a conflict if the ConfigMap has changed since.
 */
export function filePatch({ configMap, resourceVersion, key, text }: ConfigMapFile, edited: string): string {
  const { from, to, inserted } = replacedRange(text, edited)
  const content = `print (slice $file 0 ${from}) ${JSON.stringify(inserted)} (slice $file ${to})`
  const template = [
    `{{$file := index .data ${JSON.stringify(key)}}}`,
    `{"metadata":${JSON.stringify({ resourceVersion })}`,
    // The offsets do not fit if they come from a bundle that has left out a part of the file.
    `{{if eq (len $file) ${byteLength([text])}}},"data":{${JSON.stringify(key)}:{{printf "%q" (${content})}} }{{end}} }`,
  ].join('')
  return `${kubectlOn('patch', configMap)} -p "$(${kubectlOn('get', configMap)} ${sh`-o go-template=${template}`})"`
}

const byteLength = (parts: readonly string[]): number => new TextEncoder().encode(parts.join('')).length

/** Returns the words of the text, and each character between them. */
const tokensOf = (text: string): readonly string[] => text.match(/[\w./:-]+|./gsu) ?? []

/** Returns the byte offsets of the words that differ, and their replacement. */
function replacedRange(before: string, after: string): { from: number; to: number; inserted: string } {
  const [old, edited] = [tokensOf(before), tokensOf(after)]
  const sharedMax = Math.min(old.length, edited.length)
  let head = 0
  while (head < sharedMax && old[head] === edited[head]) head++
  let tail = 0
  while (head + tail < sharedMax && old.at(-1 - tail) === edited.at(-1 - tail)) tail++
  return {
    from: byteLength(old.slice(0, head)),
    to: byteLength(old.slice(0, old.length - tail)),
    inserted: edited.slice(head, edited.length - tail).join(''),
  }
}
