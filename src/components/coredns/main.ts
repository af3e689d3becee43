/** `quorate coredns`: the cluster's DNS server, with CoreDNS's flags (written with one dash or two) around its Corefile. */
import { rmSync, writeFileSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import { Metrics } from '../../base/metrics.js'
import { readTextFile } from '../../base/node/text-file.js'
import type { CorefileOptions } from '../../dns/corefile/corefile.js'
import { DnsInstance } from '../../dns/instance.js'
import { dnsLog } from '../../dns/log.js'
import { dnsMetrics } from '../../dns/metrics.js'
import { implementedPlugins } from '../../dns/plugins/registry.js'
import { machineNetwork } from '../../dns/sockets/machine.js'
import { FlagError, type FlagDefinition, type Flags, type FlagTable, parseFlags, usage } from '../../node/flags/flags.js'
import { packageVersion, platformName } from '../../api/version.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../node/components/component.js'
import { matching, readText } from '../../dns/corefile/files.js'
import { clusterClient } from '../../dns/cluster-client.js'

const name = 'coredns'

/** The CoreDNS whose behaviour this is. */
const corednsVersion = '1.14.2'

const definitions: readonly FlagDefinition[] = [
  { name: 'conf', type: 'string', default: 'Corefile', help: 'Corefile to load.' },
  { name: 'dns.port', type: 'int', default: '53', help: 'Port of server blocks that name none.' },
  { name: 'p', type: 'int', default: '53', help: 'The same.' },
  { name: 'pidfile', type: 'string', help: 'File to write the process id to.' },
  { name: 'plugins', type: 'bool', help: 'List the plugins and end.' },
  { name: 'quiet', type: 'bool', help: 'Say nothing at the start.' },
  { name: 'version', type: 'bool', help: 'Show the version and end.' },
  { name: 'v', type: 'int', default: '0' },
]

const table: FlagTable = { component: name, definitions, implemented: new Set(definitions.map((definition) => definition.name)) }

export const coredns: ComponentMain = {
  name,
  help: () => usage(table, "The cluster's DNS server, configured by a Corefile as CoreDNS is."),
  start(argv, deps) {
    // Go's flags have one dash or two.
    const flags = parseFlags(
      table,
      argv.map((argument) => argument.replace(/^-(?=[a-z])/i, '--')),
    )
    const line = deps.output ?? ((text: string) => deps.logger.info(text))
    if (flags.bool('version') || flags.bool('plugins')) {
      const text = flags.bool('version') ? [`CoreDNS-${corednsVersion}`, banner] : implementedPlugins.map((each) => `dns.${each}`)
      for (const each of text) line(each)
      return { ready: Promise.resolve(), done: Promise.resolve(), stop: () => Promise.resolve() }
    }
    return running((fail) => startServer(flags, { deps, line, fail }))
  },
}

const banner = `${platformName}, quorate ${packageVersion}`

interface Started {
  readonly deps: HostedDeps
  readonly line: (text: string) => void
  readonly fail: (error: Error) => void
}

async function startServer(flags: Flags, { deps, line, fail }: Started) {
  const { clock, random, logger, resolvePath } = deps
  const log = dnsLog(line)
  const registry = new Metrics()
  const instance: DnsInstance = new DnsInstance({
    clock,
    random,
    logger,
    log,
    registry,
    metrics: dnsMetrics(registry, corednsVersion),
    network: machineNetwork(),
    readFile: (path) => readTextFile(resolvePath(path)),
    cluster: (access) => clusterClient(access, deps),
    // It has said why; nothing may keep it from ending.
    fail: (error) => void instance.stop({ crash: true }).then(() => fail(error)),
    readCorefile: () => corefile(flags, deps),
    banner: [`CoreDNS-${corednsVersion}`, banner],
    quiet: flags.bool('quiet'),
  })
  await instance.start().catch(async (error: unknown) => {
    await instance.stop({ crash: true }).catch(() => undefined)
    throw error
  })
  const pidfile = flags.string('pidfile')
  if (pidfile !== '') writeFileSync(resolvePath(pidfile), `${process.pid}\n`)
  return {
    async stop(how?: { crash?: boolean }) {
      if (!how?.crash) log.line('[INFO] SIGTERM: Shutting down servers then terminating')
      await instance.stop(how)
      if (pidfile !== '' && !how?.crash) rmSync(resolvePath(pidfile), { force: true })
    },
  }
}

function corefile(flags: Flags, { resolvePath, env = process.env }: HostedDeps): CorefileOptions {
  const file = flags.string('conf')
  const port = Number(flags.has('p') ? flags.string('p') : flags.string('dns.port'))
  if (!(port >= 0 && port < 65_536)) throw new FlagError(`--dns.port: ${port} is no port`)
  return {
    file,
    text: readText(resolvePath(file), file, 'loading Corefile: '),
    environment: (variable) => env[variable],
    port,
    readFiles(pattern, from) {
      const path = isAbsolute(pattern) ? pattern : join(dirname(from), pattern)
      return matching(resolvePath(path)).map((found) => ({ file: found, text: readText(found, found) }))
    },
  }
}
