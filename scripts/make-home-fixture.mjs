// Writes a fixture for test/system/stored-data.test.ts: the files of a small cluster that the given release created and that was killed,
// without keys, certificates and kubeconfigs. Usage: node scripts/make-home-fixture.mjs path/to/bin/quorate.js OUTPUT_DIRECTORY
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'

const [bin, output] = process.argv.slice(2)
const home = mkdtempSync(join(tmpdir(), 'quorate-fixture-'))
const dir = join(home, 'clusters/fixture')
const env = { ...process.env, QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig') }
const quorate = (...args) => execFileSync(process.execPath, [bin, ...args], { env })
const kubectl = (...args) => execFileSync('kubectl', args, { env })
const create = (name) => kubectl('create', 'configmap', name, `--from-literal=value=value of ${name}`)

try {
  quorate('up', 'fixture', '--control-planes=1', '--workers=1')
  kubectl('create', 'deployment', 'web', '--image=nginx', '--replicas=2')
  kubectl('rollout', 'status', 'deployment/web')
  for (const name of ['in-data-file', 'deleted-in-log']) create(name)
  // The log is applied to the data file every five seconds. Right after that there is time for writes that stay in the log.
  const isApplied = (name) => readFileSync(join(dir, 'store/data.mdb')).includes(`value of ${name}`)
  while (!isApplied('deleted-in-log')) await setTimeout(50)
  kubectl('delete', 'configmap', 'deleted-in-log')
  create('in-log')
  process.kill(JSON.parse(readFileSync(join(dir, 'run/store.json'), 'utf8')).pid, 'SIGKILL')
  quorate('down', 'fixture')
  if (isApplied('in-log')) throw new Error('the last write reached the data file; run this script again')

  for (const file of readdirSync(dir, { recursive: true })) {
    if (!/^(cluster\.json|store\/(data\.mdb|wal-\d)|nodes\/.*\.yaml)$/.test(file) || !statSync(join(dir, file)).isFile()) continue
    const bytes = readFileSync(join(dir, file))
    const isStore = file.startsWith('store/')
    const content = isStore ? bytes : Buffer.from(bytes.toString().replaceAll(home, '$HOME'))
    for (const text of [home, 'PRIVATE KEY']) if (content.includes(text)) throw new Error(`${file} contains ${text}`)
    mkdirSync(dirname(join(output, file)), { recursive: true })
    writeFileSync(join(output, isStore ? `${file}.gz` : file), isStore ? gzipSync(content, { level: 9 }) : content)
  }
} finally {
  quorate('delete', 'fixture')
  rmSync(home, { recursive: true, force: true })
}
