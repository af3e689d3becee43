import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { builtinModuleDirectories, installedPackages } from './dependencies.js'

it("finds the modules that Debian's Node.js keeps outside its binary", () => {
  const defines = ['NODE_OPENSSL_CONF_NAME=nodejs_conf', 'NODE_SHARED_BUILTIN_UNDICI_UNDICI_PATH=/usr/share/nodejs/undici/undici-fetch.js']
  expect(builtinModuleDirectories(defines)).toEqual(['/usr/share/nodejs/undici'])
})

it('finds the installed dependencies of a package, and no other package', () => {
  const project = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-packages-')))
  onTestFinished(() => rmSync(project, { recursive: true }))
  const install = (path: string, manifest: object): string => {
    const directory = join(project, 'node_modules', path)
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest))
    return directory
  }
  const store = install('store', { dependencies: { nested: '1' }, optionalDependencies: { '@store/linux': '1', '@store/windows': '1' } })
  install('store/node_modules/nested', { dependencies: { hoisted: '1' } })
  const hoisted = install('hoisted', { dependencies: { store: '1' } })
  const linux = install('@store/linux', {})
  install('private', {})
  expect(Object.fromEntries(installedPackages('store', install('quorate', {})))).toEqual({ store, hoisted, '@store/linux': linux })
})
