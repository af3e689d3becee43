/**
 * Everything that the test does to a host besides the commands of the guide: it copies the files that the guide tells the reader to
 * bring, and lets the host reach the package registries in the way that this machine does.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../docs/pages.js'
import { must } from '../../support/programs.js'
import type { Lab } from './lab.js'

const localCas = '/usr/local/share/ca-certificates'
const proxyVariable = /^(https?|no)_proxy$/i

/** Returns the programs that the guide links to instead of installing them. */
export function programsFor(debian: string): string[] {
  return debian === '12' ? ['kubectl', 'micromamba'] : ['kubectl']
}

export async function supply(lab: Lab, node: string, debian: string): Promise<void> {
  const copy = (from: string, to: string, mode: string) =>
    lab.shell(node, 'cat > "$TO"; chmod "$MODE" "$TO"', { env: { TO: to, MODE: mode }, input: readFileSync(from) })
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
  await copy(join(root, `quorate-${version}.tgz`), `/root/quorate-${version}.tgz`, '644')
  for (const program of programsFor(debian)) await copy((await must('which', [program])).trim(), `/usr/local/bin/${program}`, '755')
  const cas = existsSync(localCas) ? readdirSync(localCas).filter((file) => file.endsWith('.crt')) : []
  for (const file of cas) await copy(join(localCas, file), join(localCas, file), '644')
  if (cas.length > 0) await lab.shell(node, 'update-ca-certificates')
}

/** Returns the environment for the commands that download packages. */
export async function registryEnvironment(): Promise<Record<string, string>> {
  const proxies = Object.entries(process.env).flatMap(([name, value]) => (value && proxyVariable.test(name) ? [[name, value]] : []))
  const bundle = '/etc/ssl/certs/ca-certificates.crt'
  return {
    ...Object.fromEntries(proxies),
    npm_config_registry: (await must('npm', ['config', 'get', 'registry'])).trim(),
    NODE_EXTRA_CA_CERTS: bundle,
    MAMBA_SSL_VERIFY: bundle,
  }
}
