import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { writeFileAtomically } from '../../base/node/files.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { parseFlags } from '../../component-base/flags/flags.js'
import { createCa } from '../../pki/certificates.js'
import { etcdTls } from './client-certificates.js'
import { table } from './flags.js'

it('presents a renewed pair to etcd once both of its files are replaced', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-client-pair-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const resolvePath = (name: string) => join(directory, name)
  const [first, second] = await Promise.all([createCa('first', { nowMs: 0 }), createCa('second', { nowMs: 0 })])
  for (const name of ['cert', 'key'] as const) writeFileAtomically(resolvePath(name), first[name])
  const clock = new VirtualClock()
  const tls = etcdTls(parseFlags(table, ['--etcd-certfile=cert', '--etcd-keyfile=key']), { clock, logger: silentLogger, resolvePath })

  writeFileAtomically(resolvePath('key'), second.key)
  await clock.advance(10_000)
  expect({ ...tls }).toEqual(first)
  writeFileAtomically(resolvePath('cert'), second.cert)
  await clock.advance(10_000)
  expect({ ...tls }).toEqual(second)
})
