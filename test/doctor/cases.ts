/** Reads the cases in cases/TOPIC/NAME.yaml. README.md describes their format. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseYamlFile } from '../../src/api/codec/yaml/yaml-file.js'
import type { FleetNode } from '../../src/sdk/index.js'
import type { Objects } from './objects.js'

export interface Case {
  /** The file's path without its extension, such as "rbac/wrong-group". */
  readonly name: string
  readonly namespace: string
  readonly source: string
  readonly symptom: string
  readonly cause: string
  readonly nodes?: number | readonly FleetNode[]
  readonly objects: Objects
  readonly steps?: readonly Objects[]
  readonly expect: 'healthy' | readonly string[]
}

const folder = join(import.meta.dirname, 'cases')

/** Returns the cases whose names start with `prefix`. */
export function readCases(prefix: string): Case[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.yaml') && file.startsWith(prefix))
    .sort()
    .map((file, index) => {
      // The doctor prints the namespace, so a descriptive name could satisfy an expectation.
      const namespace = `case-${String(index).replace(/\d/g, (digit) => 'bcdfghjklm'.charAt(Number(digit)))}`
      const text = readFileSync(join(folder, file), 'utf8').replaceAll('$NS', namespace)
      const read = { ...(parseYamlFile(text, file) as object), name: file.replace(/\.yaml$/, ''), namespace } as Case
      if (!read.source || !read.symptom || !read.cause || !read.expect?.length)
        throw new Error(`${file} needs source, symptom, cause and expect`)
      return read
    })
}
