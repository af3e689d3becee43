// Writes the objects of a new cluster to src/apiserver/bootstrap/*.json. It reads a real API server's lists from FACTS_DIR/bootstrap, and
// drops server-set fields. `make update-kubernetes` runs it. namespaces.json and priorityclasses.json are not generated.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const [facts] = process.argv.slice(2)
if (!facts) {
  console.error('usage: node scripts/generate-bootstrap.mjs FACTS_DIR')
  process.exit(2)
}
const target = fileURLToPath(new URL('../src/apiserver/bootstrap/', import.meta.url))
const names = ['apiservices', 'clusterrolebindings', 'clusterroles', 'flowschemas', 'prioritylevelconfigurations', 'rolebindings', 'roles']
for (const name of names) {
  const objects = JSON.parse(readFileSync(join(facts, 'bootstrap', `${name}.json`), 'utf8'))
  for (const object of objects) {
    delete object.status
    for (const field of ['uid', 'resourceVersion', 'creationTimestamp', 'generation', 'managedFields']) delete object.metadata[field]
  }
  objects.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : a.metadata.name > b.metadata.name ? 1 : 0))
  // One object per line keeps the files and their diffs short.
  const lines = objects.map((object) => JSON.stringify(object))
  writeFileSync(join(target, `${name}.json`), `[\n${lines.join(',\n')}\n]\n`)
  console.log(`${name}: ${objects.length}`)
}
