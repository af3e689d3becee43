/** `quorate coredns` runs the cluster DNS server. It reads a Corefile and accepts CoreDNS's flags. */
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
import { FlagError, type FlagDefinition, type Flags, parseFlags, verbosityFlag } from '../../component-base/flags/flags.js'
import { packageVersion, platformName } from '../../api/version.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { matching, readText } from '../../dns/corefile/files.js'
import { clusterClient } from '../../dns/cluster-client.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'

const name = 'coredns'

/** The CoreDNS version that this server is compatible with. */
const corednsVersion = '1.14.2'

const definitions: readonly FlagDefinition[] = [
  { name: 'conf', type: 'string', default: 'Corefile', help: 'Path to the Corefile.' },
  { name: 'dns.port', type: 'int', default: '53', help: 'Port for server blocks that do not specify one.' },
  { name: 'p', type: 'int', default: '53', help: 'Alias for --dns.port.' },
  { name: 'pidfile', type: 'string', help: 'Path of a file to write the process ID to.' },
  { name: 'plugins', type: 'bool', help: 'List the supported plugins and exit.' },
  { name: 'quiet', type: 'bool', help: 'Do not print the startup banner.' },
  { name: 'version', type: 'bool', help: 'Print the version and exit.' },
  verbosityFlag,
]

const table: DocumentedFlags = {
  component: name,
  description: "Run the cluster DNS server. It reads a Corefile and accepts CoreDNS's flags, written with one dash or two.",
  example: '--conf=/etc/coredns/Corefile',
  definitions,
  implemented: new Set(definitions.map((definition) => definition.name)),
}

export const coredns: ComponentMain = {
  name,
  flags: table,
  help: () => usage(table),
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
    // The plugin has already logged the error. Skip the graceful shutdown, so that nothing delays the exit.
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
  if (!(port >= 0 && port < 65_536)) throw new FlagError(`--dns.port: invalid port ${port}`, 'Specify a number from 0 to 65535.')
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
