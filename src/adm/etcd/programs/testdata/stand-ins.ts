/** Shell scripts that stand in for etcd and its tools, so that the tests need no etcd and take no time. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { brotliDecompressSync } from 'node:zlib'
import { onTestFinished, vi } from 'vitest'
import { realClock } from '../../../../base/real-clock.js'
import { scratchDirectory } from '../../../../base/testdata/scratch.js'
import type { Engine } from '../../../../storage/engine/engine.js'
import { serveEtcd } from '../../../../storage/etcd-server/server.js'
import { openMemoryStore } from '../../../../storage/memory/memory.js'

export const clock = realClock()

export function script(path: string, body: string): string {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, `#!/bin/sh\n${body}\n`, { mode: 0o755 })
  return path
}

/** Returns a file with a snapshot that etcd 3.4 saved at revision 3. */
export function etcdSnapshot(): string {
  const bytes = brotliDecompressSync(readFileSync(join(import.meta.dirname, 'etcd-3.4.db.br')))
  return join(scratchDirectory({ 'backup.db': bytes }), 'backup.db')
}

export async function storeWith(values: Readonly<Record<string, string>>, engine = openMemoryStore({ clock })): Promise<Engine> {
  for (const [key, value] of Object.entries(values)) await engine.commit({ key, expect: 'any', value: Buffer.from(value) })
  return engine
}

export interface Started {
  readonly pid: number
  readonly flags: Readonly<Record<string, string>>
}

export function flagsOf(line: string): Record<string, string> {
  return Object.fromEntries([...line.matchAll(/--([\w-]+)(?:=(\S*))?/g)].map(([, name, value = '']) => [name, value]))
}

export function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

/** Returns an etcd that only waits, and a restore tool that puts the snapshot where etcd's own tool would. */
export function standIns() {
  const dir = scratchDirectory()
  const etcd = script(
    join(dir, 'etcd'),
    `[ "$1" = --version ] && exit
    env > "$0.env"; echo "$$ $*" > "$0.new"; mv "$0.new" "$0.started"; exec sleep 600`,
  )
  const restoreTool = script(
    join(dir, 'etcdutl'),
    `[ "$1" = version ] && echo 'etcdutl version: 3.7.0' && exit
    [ "$1 $2 $ETCDCTL_API" = 'snapshot restore 3' ] || exit 2
    echo "$*" >> "$0.calls"
    for word; do case $word in --data-dir=*) member=\${word#*=}/member ;; esac; done
    mkdir -p "$member/snap" "$member/wal" && cp "$3" "$member/snap/db" && echo "$*" > "$member/wal/0.wal"`,
  )
  async function started(): Promise<Started> {
    await vi.waitUntil(() => existsSync(`${etcd}.started`), { interval: 5, timeout: 10_000 })
    const line = readFileSync(`${etcd}.started`, 'utf8')
    return { pid: Number.parseInt(line, 10), flags: flagsOf(line) }
  }
  return {
    etcd,
    restoreTool,
    started,
    toolCalls: () => readFileSync(`${restoreTool}.calls`, 'utf8').trim().split('\n').map(flagsOf),
    /** Waits for the stand-in to start, calls `inspect`, and then serves a store at its URL with its certificates. */
    async serve(engine: Engine, inspect?: (process: Started) => void): Promise<Started> {
      const process = await started()
      inspect?.(process)
      const pem = (flag: string): string => readFileSync(process.flags[flag] ?? '', 'utf8')
      const tls = { ca: pem('trusted-ca-file'), cert: pem('cert-file'), key: pem('key-file') }
      const port = Number(new URL(process.flags['listen-client-urls'] ?? '').port)
      const server = await serveEtcd({ engine, clock, address: { host: '127.0.0.1', port, tls } })
      onTestFinished(() => server.close())
      return process
    },
  }
}
