import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { borrowed, softwareBinds } from './programs.js'

describe.skipIf(process.platform === 'win32')('softwareBinds (needs symbolic links)', () => {
  let dir: string
  beforeEach(() => {
    dir = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-binds-')))
  })
  afterEach(() => rmSync(dir, { recursive: true }))

  function put(path: string, content: string | { link: string } = ''): void {
    mkdirSync(dirname(join(dir, path)), { recursive: true })
    if (typeof content === 'string') writeFileSync(join(dir, path), content)
    else symlinkSync(join(dir, content.link), join(dir, path))
  }

  /** Installs the package at `root`, and returns each bind's source by its target. */
  function sources(root: string, path: readonly string[] = []): Record<string, string> {
    put(`${root}/package.json`, JSON.stringify({ dependencies: { 'some-dependency': '1' } }))
    put(`${root}/bin/quorate.js`)
    put('bin/quorate', { link: `${root}/bin/quorate.js` })
    put('.nvm/node')
    put('bin/node', { link: '.nvm/node' })
    const binds = softwareBinds({
      node: join(dir, 'bin/node'),
      entry: join(dir, 'bin/quorate'),
      path: path.map((each) => join(dir, each)).join(':'),
    })
    expect(binds.every(({ readOnly }) => readOnly)).toBe(true)
    return Object.fromEntries(binds.map(({ source, target }) => [target, source.slice(dir.length + 1)]))
  }

  it('binds only Node.js and the package if the package contains its dependencies', () => {
    put('lib/node_modules/quorate/node_modules/some-dependency/index.js')
    put('lib/node_modules/some-dependency/index.js')
    const found = sources('lib/node_modules/quorate')
    expect(found).toMatchObject({ [borrowed.node]: '.nvm/node', [borrowed.package]: 'lib/node_modules/quorate' })
    expect(found[borrowed.hoisted]).toBeUndefined()
  })

  it('binds hoisted dependencies', () => {
    put('app/node_modules/some-dependency/index.js')
    expect(sources('app/node_modules/quorate')[borrowed.hoisted]).toBe('app/node_modules')
  })

  it('binds the target of a linked node_modules directory', () => {
    put('elsewhere/some-dependency/index.js')
    put('clone/node_modules', { link: 'elsewhere' })
    expect(sources('clone')[borrowed.hoisted]).toBe('elsewhere')
  })

  it('takes the first kubectl that is not a launcher', () => {
    put('shims/kubectl', '#!/bin/sh\n')
    put('usr/snap', '\x7fELF')
    put('snap/kubectl', { link: 'usr/snap' })
    put('sdk/kubectl.1.36', '\x7fELF')
    put('home/kubectl', { link: 'sdk/kubectl.1.36' })
    const found = sources('clone', ['missing', 'shims', 'snap', 'home'])
    expect(found[borrowed.kubectl]).toBe('sdk/kubectl.1.36')
    expect(found[borrowed.crictl]).toBeUndefined()
  })
})
