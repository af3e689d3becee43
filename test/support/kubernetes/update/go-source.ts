/**
 * Finds the top-level declarations that a Go program can use, by their names. A component imports many packages whose flags it never
 * registers, so its imports alone would hide a removed flag. gofmt starts each such declaration in the first column.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { groupBy } from '../../../../src/api/lists.js'

interface GoFile {
  readonly text: string
  readonly packagePath: string
  /** The path of each import, by its name in the file. */
  readonly imports: ReadonlyMap<string, string>
}

export interface Declaration {
  readonly text: string
  readonly file: GoFile
}

type GoPackage = ReadonlyMap<string, readonly { readonly declaration: Declaration }[]>

export class GoSource {
  readonly #modules: ReadonlyMap<string, string>
  readonly #packages = new Map<string, GoPackage>()
  readonly #files: string[] = []

  /** `modules` has the directory of each module's path. Other modules count as empty. */
  constructor(modules: ReadonlyMap<string, string>) {
    this.#modules = modules
  }

  reachableFrom(mainPackage: string): Declaration[] {
    const found = new Set<Declaration>()
    const add = (path: string, name: string): void => {
      const declarations = this.#package(path)
      for (const each of [name, 'init']) for (const { declaration } of declarations.get(each) ?? []) found.add(declaration)
    }
    add(mainPackage, 'main')
    for (const { text, file } of found)
      for (const [, first = '', second = ''] of text.replace(/"(?:[^"\\\n]|\\.)*"|\/\/.*/g, '').matchAll(/(?<![.\w])(\w+)(?:\.(\w+))?/g)) {
        const imported = second && file.imports.get(first)
        if (imported) add(imported, second)
        else add(file.packagePath, first)
      }
    return [...found]
  }

  /** Returns the text of each file in the packages that `reachableFrom` has visited so far. */
  files(): readonly string[] {
    return this.#files
  }

  #package(path: string): GoPackage {
    const known = this.#packages.get(path)
    if (known) return known
    const texts = this.#read(path)
    this.#files.push(...texts)
    const declared = texts.flatMap((text) => declarationsIn(text, path))
    const parsed = groupBy(declared, (each) => each.name)
    this.#packages.set(path, parsed)
    return parsed
  }

  /** Returns the files of a package, except for tests and generated code. */
  #read(path: string): string[] {
    const [host, name, ...rest] = path.split('/')
    const root = this.#modules.get(`${host}/${name}`)
    const directory = root && join(root, ...rest)
    if (!directory || !existsSync(directory)) return []
    const names = readdirSync(directory).filter((each) => /(?<!_test|generated.*)\.go$/.test(each))
    return names.map((each) => readFileSync(join(directory, each), 'utf8'))
  }
}

/** A method is listed under the name of its type. */
function declarationsIn(text: string, packagePath: string): { readonly name: string; readonly declaration: Declaration }[] {
  const [head = '', ...parts] = text.split(/^(?=(?:func|type|var|const) )/m)
  const lines = [...head.matchAll(/^(?:import |\t)(?:(\w+) )?"((?:[^"]+\/)?([^"/]+))"/gm)]
  const file = { text, packagePath, imports: new Map(lines.map(([, alias, path = '', last = '']) => [alias ?? last, path])) }
  return parts.flatMap((part) => {
    const declaration = { text: part, file }
    const single = /^(?:func \((?:\w+ )?\*?|\w+ )(\w+)/.exec(part)?.[1]
    const names = single ? [single] : [...part.matchAll(/^\t(\w+)/gm)].map(([, name = '']) => name)
    return names.map((name) => ({ name, declaration }))
  })
}
