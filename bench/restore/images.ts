/** Builds the images of the stack from Debian's packages and from the example operator. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { tar } from '../../src/local/images/tar.js'
import type { TestEngine } from '../../test/support/engine/engine.js'
import { must } from '../../test/support/programs.js'

interface Server {
  readonly debianPackage: string
  readonly command: string
}

/** The Helm releases, with the ports of their servers. */
export const releases: Readonly<Record<string, Server & { readonly port: number }>> = {
  nginx: { debianPackage: 'nginx', port: 80, command: 'exec nginx -g "daemon off;"' },
  redis: { debianPackage: 'redis-server', port: 6379, command: 'exec redis-server --protected-mode no' },
  memcached: { debianPackage: 'memcached', port: 11_211, command: 'exec memcached --user memcache' },
  mosquitto: { debianPackage: 'mosquitto', port: 1883, command: 'echo "listener 1883" > /tmp/conf; exec mosquitto -c /tmp/conf' },
  lighttpd: { debianPackage: 'lighttpd', port: 80, command: 'exec lighttpd -D -f /etc/lighttpd/lighttpd.conf' },
}

const postgres: Server = {
  debianPackage: 'postgresql',
  command: `bin=$(echo /usr/lib/postgresql/*/bin); as="setpriv --reuid postgres --regid postgres --init-groups"; chown postgres /data
    [ -e /data/PG_VERSION ] || $as $bin/initdb /data; exec $as $bin/postgres -D /data`,
}

export const imageOf = (name: string): string => `localhost/stack-${name}:1`

const limit = { timeoutMs: 30 * 60_000 }

/** Returns the path of one archive with all images. */
export async function buildImages(engine: TestEngine, directory: string): Promise<string> {
  const servers = { postgres, ...releases }
  for (const [name, { debianPackage, command }] of Object.entries(servers)) {
    const dockerfile = `FROM ${engine.env.QUORATE_BASE_IMAGE}
RUN apt-get update && apt-get install -y --no-install-recommends ${debianPackage} && rm -r /var/lib/apt/lists/*
CMD ${JSON.stringify(['sh', '-ec', command])}`
    await engine.run(['build', `--tag=${imageOf(name)}`, '-'], { ...limit, input: dockerfile })
  }
  const context = tar([
    { path: 'Dockerfile', content: 'FROM scratch\nCOPY operator /\nCMD ["/operator"]' },
    { path: 'operator', content: await buildOperator(directory), mode: 0o755 },
  ])
  await engine.run(['build', `--tag=${imageOf('operator')}`, '-'], { ...limit, input: context })
  const archive = join(directory, 'images.tar')
  await engine.run(['save', `--output=${archive}`, ...[...Object.keys(servers), 'operator'].map(imageOf)], limit)
  return archive
}

async function buildOperator(directory: string): Promise<Buffer> {
  const [overlay, program] = [join(directory, 'overlay.json'), join(directory, 'operator')]
  writeFileSync(overlay, JSON.stringify({ Replace: { [resolve('examples/go/webhook.go')]: resolve('bench/restore/stack/webhook.go') } }))
  const args = ['build', '-C', 'examples/go', `-overlay=${overlay}`, '-ldflags=-s -w', '-o', program]
  await must('go', args, { ...limit, env: { CGO_ENABLED: '0' } })
  return readFileSync(program)
}
