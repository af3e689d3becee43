// Checks the layer rules of docs/ARCHITECTURE.md for every import in src/, and keeps the yaml package out of code that reads files.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))
const src = join(root, 'src')

/** The layers in order. A folder may import from itself and from earlier rows. */
const rows = [
  ['base'],
  ['api'],
  ['pki', 'manifests'],
  ['storage'],
  ['client'],
  ['apiserver'],
  ['controllers', 'scheduler', 'kubelet', 'proxy', 'dns', 'network', 'lb', 'metrics-server'],
  ['component-base'],
  ['components'],
  ['dependencies'],
  ['test-pods', 'availability', 'copy'],
  ['adm', 'crictl'],
  ['local'],
  ['doctor', 'e2e', 'drills', 'design', 'dashboard'],
  ['sdk'],
  ['explore', 'rehearse'],
  ['cli'],
]
const rowOf = new Map(rows.flatMap((folders, row) => folders.map((folder) => [folder, row])))

/** The layers within doctor/, in order. */
const doctorRows = [
  ['credentials'],
  ['objects'],
  ['reads'],
  ['logs'],
  ['snapshot'],
  ['findings'],
  ['resources'],
  ['errors', 'allowlist'],
  ['changes'],
  ['checks'],
  ['host', 'probe', 'signs'],
  ['context'],
  ['verdict'],
  ['redaction'],
  ['run'],
  ['bundle'],
  ['files'],
  ['explain.ts'],
]

function doctorProblems(from, to) {
  const [own, other] = [from, to].map((path) => path.split('/')[1])
  const [ownRow, otherRow] = [own, other].map((part) => doctorRows.findIndex((row) => row.includes(part)))
  if (ownRow < 0) return [`${from}: doctor/${own} has no layer in scripts/layers.mjs`]
  return own !== other && otherRow >= ownRow ? [`${from}: imports ${to}, which is not in an earlier layer of doctor/`] : []
}

/** These folders may import node: modules only in the paths listed in `shell`. */
const pure = ['base', 'api', 'client', 'controllers', 'scheduler', 'apiserver', 'kubelet', 'storage', 'availability']
const shell = [
  /^apiserver\/(http|authn|aggregation|webhooks|kubelet-connector|component-server)\//,
  /^apiserver\/audit\/backends\//,
  /^kubelet\/(server|runtimes\/(native|process|cri)|files|volumes|machine|host|certificates)\//,
  /^client\/(https|kubeconfig)\//,
  /^storage\/(embedded|etcd|etcd-server|framed|encryption)\//,
  /^base\/node\//,
]

/** It reads the member list from etcd's file before etcd starts, and connects to no store. */
const loneEtcd = 'component-base/lone-etcd.ts'

/** The folders that may import storage/. */
const storeUsers = new Set(['apiserver', 'storage', 'components', 'copy', 'local', 'cli', 'sdk', 'adm', 'doctor', 'rehearse'])
/** These components must not import the API server. They reach the cluster through the client. */
const clientOnly = new Set(['controllers', 'scheduler', 'kubelet', 'proxy', 'dns', 'network', 'lb'])

/** Other files read and write YAML through api/codec/yaml: the library follows YAML 1.2, where 0400 and `<<` mean something else. */
const yamlUsers = new Set(['api/codec/yaml/write-yaml.ts', 'client/kubeconfig/edit-text.ts'])

/** The one file that imports from a later layer: it loads each component by name when the component first runs. */
const componentTable = 'component-base/components/mains.ts'

/** The one file that imports from outside src/: it shares the table of V8's settings with the launcher. */
const v8Tuning = 'component-base/v8-tuning.ts'

/** A provider of local clusters is private, except to the list of providers and to the commands that its processes run. */
const providerUsers = new Set([
  'local/clusters.ts',
  'cli/machine-command.ts',
  'cli/component-command.ts',
  'cli/standalone/lab-gateway.ts',
  'cli/standalone/node-image-files.ts',
])
const providerOf = (path) => /^local\/providers\/([^/]+)\//.exec(path)?.[1]

/** Returns a path relative to src/, with forward slashes on every system. */
const inSource = (path) => relative(src, path).replaceAll(sep, '/')

function* files(dir) {
  for (const entry of readdirSync(dir, { withFileTypes: true })) {
    const path = join(dir, entry.name)
    if (entry.isDirectory()) yield* files(path)
    else if (/\.tsx?$/.test(entry.name)) yield path
  }
}

const importPattern = /(?:^|\n)\s*(?:import|export)\s+(?:[^'";]*?\s+from\s+)?['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]\s*\)/g
const problems = []
const graph = new Map()

for (const file of files(src)) {
  const from = inSource(file)
  const folder = from.split('/')[0]
  const isTest = from.endsWith('.test.ts') || from.includes('/testdata/') || from.endsWith('.contract.ts')
  const edges = []
  graph.set(from, edges)
  for (const match of readFileSync(file, 'utf8').matchAll(importPattern)) {
    const target = match[1] ?? match[2]
    const isDynamic = match[2] !== undefined
    if (target.startsWith('node:')) {
      if (pure.includes(folder) && !isTest && !shell.some((place) => place.test(from)))
        problems.push(`${from}: imports ${target}, but ${folder}/ may use node: modules only in the paths listed in scripts/layers.mjs`)
      continue
    }
    if (/^yaml(\/|$)/.test(target) && !isTest && !yamlUsers.has(from))
      problems.push(`${from}: imports the yaml package; use parseYamlFile or writeYaml from api/codec/yaml`)
    if (!target.startsWith('.')) continue
    const to = inSource(join(dirname(file), target)).replace(/\.js$/, '.ts')
    // Type-only and dynamic imports count toward cycles too, because neither file of a cycle can be understood alone.
    if (!(from === componentTable && isDynamic)) edges.push(to)
    const toFolder = to.split('/')[0]
    if (providerOf(to) && providerOf(to) !== providerOf(from) && !isTest && !providerUsers.has(from))
      problems.push(`${from}: imports ${to}, which is private to its provider; use LocalCluster from local/cluster.ts`)
    if (folder === 'doctor' && toFolder === folder && !isTest) problems.push(...doctorProblems(from, to))
    if (toFolder === folder || isTest) continue
    if (from === componentTable && isDynamic) continue
    if (from === v8Tuning && to === '../bin/v8-profiles.ts') continue
    if (!rowOf.has(folder)) problems.push(`${from}: the folder ${folder}/ has no layer in scripts/layers.mjs`)
    else if (!rowOf.has(toFolder)) problems.push(`${from}: imports ${to}, whose folder has no layer`)
    else if (rowOf.get(toFolder) >= rowOf.get(folder)) problems.push(`${from}: imports ${to}, which is not in an earlier layer`)
    else if (toFolder === 'storage' && !storeUsers.has(folder) && from !== loneEtcd)
      problems.push(`${from}: only the API server talks to the store (imports ${to})`)
    else if (toFolder === 'apiserver' && clientOnly.has(folder))
      problems.push(`${from}: must reach the cluster through client/ only (imports ${to})`)
  }
}

const state = new Map()
function visit(node, path) {
  if (state.get(node) === 'done') return
  if (state.get(node) === 'open') {
    problems.push(`import cycle: ${[...path.slice(path.indexOf(node)), node].join(' → ')}`)
    return
  }
  state.set(node, 'open')
  for (const next of graph.get(node) ?? []) visit(next, [...path, node])
  state.set(node, 'done')
}
for (const node of graph.keys()) visit(node, [])

for (const problem of problems) console.error(problem)
console.log(`layers: ${graph.size} files, ${problems.length} problems`)
process.exit(problems.length ? 1 : 0)
