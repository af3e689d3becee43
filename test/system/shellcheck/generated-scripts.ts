/**
 * Renders the shell scripts in the source's template strings. Most are private to their modules, so a bundle exposes every top-level
 * declaration. A string in a constant is found if its name or key ends in "script", or if it starts with a shebang. Other scripts need an
 * entry in `others`. Commands that are built inside functions are not found.
 */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { build } from 'esbuild'
import { parseSync } from 'oxc-parser'
import { bundling } from '../../../scripts/build.mjs'
import { filesIn, readText, root } from '../../../scripts/source-files.mjs'
import { sourceImportMeta } from '../../../scripts/source-import-meta.mjs'
import { kubeletSpec } from '../../../src/adm/service/kubelet-service.js'

export interface Script {
  /** The file that contains it, relative to the project. */
  readonly file: string
  readonly name: string
  readonly text: string
}

const hosts = 'src/local/providers/hosts'

/** The additional scripts of a module, as names of its constants or as calls of its functions. */
const others = {
  'src/adm/provider/host-edits.ts': ['hostEdits'],
  'src/adm/provider/vagrant.ts': [({ provisionScript }) => provisionScript({ nodeVersion: '22.0.0', packageSpec: 'quorate.tgz' })],
  'src/adm/service/init-script.ts': [
    ({ initScriptText }) => initScriptText(kubeletSpec, { node: '/node', entry: '/quorate.js' }, { pidFile: '/pid', logFile: '/log' }),
  ],
  'src/cli/completion/scripts.ts': [({ completionScripts }) => completionScripts.bash],
  'src/doctor/host/shell-view.ts': ['readFiles', 'listDirectories'],
  'src/drills/hosts/network/intranet.ts': ['addPlugins'],
  'src/drills/hosts/pressure/archive.ts': ['hostTest'],
  'src/drills/hosts/pressure/crawler.ts': ['hostTest', ({ smallProcessTable }) => smallProcessTable(1_000).script],
  'src/drills/hosts/tasks/engineroom.ts': ['uninstall'],
  'src/drills/hosts/tasks/patchday.ts': ['installOldPackage'],
  'src/drills/hosts/worker/worker-fault.ts': ['hostTest'],
  'src/local/linux/container-host/delegation.ts': [({ scopeScript }) => scopeScript('/scope', ['true'])],
  'src/local/linux/container-host/runc-wrapper.ts': [({ runcWrapper }) => runcWrapper('/node')],
  [`${hosts}/drivers/containers/volume.ts`]: ['describeCopy'],
  [`${hosts}/software/containerd-defaults.ts`]: [({ containerdWrapper }) => containerdWrapper(false).content],
  [`${hosts}/upstream/base-layers.ts`]: ['tools', 'quorate'],
}

const mayHaveScript = /^(?:export )?const \w*script\b|^ +script:|#!\/|\bscriptFile\(/im

/** `directory` receives the bundle. */
export async function generatedScripts(directory: string): Promise<Script[]> {
  const scripts = Object.entries(await loadModules(directory)).flatMap(([file, declared]) => [
    ...Object.entries(declared).flatMap(([name, value]) => scriptsIn(name, value).map((text) => ({ file, name, text }))),
    ...(others[file] ?? []).map((entry) => {
      const [name, text] = typeof entry === 'string' ? [entry, declared[entry]] : ['rendered', entry(declared)]
      if (typeof text !== 'string') throw new Error(`${file} has no script ${name}`)
      return { file, name, text }
    }),
  ])
  return scripts.filter(({ text }, at) => scripts.findIndex((other) => other.text === text) === at)
}

function scriptsIn(name: string, value: unknown): string[] {
  if (typeof value === 'string') return /script$/i.test(name) || /^#!.*\b(?:ba)?sh\b/.test(value) ? [value] : []
  if (!Array.isArray(value) && value?.constructor !== Object) return []
  return Object.entries(value).flatMap(([key, each]) => scriptsIn(key, each))
}

async function loadModules(directory: string): Promise<Record<string, Record<string, unknown>>> {
  const files = filesIn(['src'], /(?<!\.test|\.contract)\.ts$/).filter(
    (file) => file in others || (!file.includes('/testdata/') && mayHaveScript.test(readText(file))),
  )
  const missing = Object.keys(others).filter((file) => !files.includes(file))
  if (missing.length > 0) throw new Error(`these modules do not exist: ${missing.join(', ')}`)
  const expose = ({ path }) => {
    const file = files.find((each) => join(root, each) === path)
    if (!file) return undefined
    const text = readText(file)
    return { contents: `${text}\nexport const declared = { ${declaredNames(file, text)} }`, loader: 'ts' }
  }
  const plugins = [{ name: 'expose', setup: ({ onLoad }) => onLoad({ filter: /\.ts$/ }, expose) }, ...bundling.plugins, sourceImportMeta]
  const contents = `module.exports = { ${files.map((file) => `'${file}': require('./${file}').declared`)} }`
  const outfile = join(directory, 'scripts.cjs')
  await build({ ...bundling, plugins, stdin: { contents, resolveDir: root }, outfile, format: 'cjs', minify: false, sourcemap: false })
  return createRequire(import.meta.url)(outfile)
}

function declaredNames(file: string, text: string): string[] {
  return parseSync(file, text)
    .program.body.map((statement) => statement.declaration ?? statement)
    .flatMap((node) => (node.type === 'FunctionDeclaration' ? [node] : (node.declarations ?? [])))
    .flatMap(({ id }) => id.name ?? [])
}
