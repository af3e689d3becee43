/** Stores pull records in upstream's layout, with one file per image in image_manager/pulling and image_manager/pulled. */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomically } from '../../../../base/node/files.js'
import type { PulledRecord, RecordStore } from './pull-records.js'

const apiVersion = 'kubelet.config.k8s.io/v1beta1'

/** `directory` is image_manager in the kubelet's root directory. Unreadable files are ignored. */
export function recordFiles(directory: string): RecordStore {
  const file = (kind: 'pulling' | 'pulled', of: string) => join(directory, kind, `sha256-${createHash('sha256').update(of).digest('hex')}`)
  const all = <T>(kind: 'pulling' | 'pulled') => namesIn(join(directory, kind)).flatMap((name) => read<T>(join(directory, kind, name)))
  const write = (kind: 'pulling' | 'pulled', of: string, document: object) =>
    writeFileAtomically(file(kind, of), JSON.stringify(document), { durable: true })
  return {
    pulled: (ref) => read<PulledRecord>(file('pulled', ref))[0],
    allPulled: () => all<PulledRecord>('pulled'),
    writePulled: (record) => write('pulled', record.imageRef, { kind: 'ImagePulledRecord', apiVersion, ...record }),
    removePulled: (ref) => rmSync(file('pulled', ref), { force: true }),
    intents: () => all<{ image: string }>('pulling').map(({ image }) => image),
    writeIntent: (image) => write('pulling', image, { kind: 'ImagePullIntent', apiVersion, image }),
    removeIntent: (image) => rmSync(file('pulling', image), { force: true }),
  }
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).filter((name) => /^sha256-[0-9a-f]{64}$/.test(name))
  } catch {
    return []
  }
}

function read<T>(path: string): T[] {
  try {
    const document: unknown = JSON.parse(readFileSync(path, 'utf8'))
    return typeof document === 'object' && document !== null ? [document as T] : []
  } catch {
    return []
  }
}
