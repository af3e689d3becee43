// Packs recorded cases (one JSON file a case, one folder an area) into test/system/golden/cases/<area>.jsonl.gz, one line a case.
//   node scripts/golden-cases.mjs FOLDER
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { fileURLToPath } from 'node:url'

const [source] = process.argv.slice(2)
if (!source) throw new Error('usage: node scripts/golden-cases.mjs FOLDER')
const target = fileURLToPath(new URL('../test/system/golden/cases/', import.meta.url))
for (const area of readdirSync(source).sort()) {
  const files = readdirSync(join(source, area))
    .filter((file) => file.endsWith('.json'))
    .sort()
  // The cases are not parsed, so that large numbers keep their precision.
  const lines = files.map((file) => readFileSync(join(source, area, file), 'utf8').trim())
  const torn = files.find((_, index) => lines[index].includes('\n'))
  if (torn) throw new Error(`${area}/${torn} must contain only one line`)
  writeFileSync(join(target, `${area}.jsonl.gz`), gzipSync(`${lines.join('\n')}\n`, { level: 9 }))
  console.log(`${area}: ${lines.length}`)
}
