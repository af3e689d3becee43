/** Runs a service as a systemd unit. */
import { chmodSync } from 'node:fs'
import { runProgram } from '../../base/node/run-program.js'
import { QuorateError } from '../../base/errors.js'
import { syncDirectory } from '../../base/node/files.js'
import { smallEnvironment } from '../../component-base/small-memory.js'
import { backUp, regularFileText } from '../machine/backup.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { FlagsFile, Launcher, MachineService, ServiceSpec } from './machine-service.js'

/** The first release wrote this in etcd's unit. */
const firstEtcdDescription = 'etcd: the key-value store of Kubernetes clusters'
const wantsDirectory = '/etc/systemd/system/multi-user.target.wants'
const dropInMark = '# Quorate rewrites this file in init, join and upgrade.'

export function systemdService(spec: ServiceSpec, files: NodeFiles, launcher: Launcher, run = runSystemctl): MachineService {
  const { name } = spec
  const unitPath = `/etc/systemd/system/${name}.service`
  const dropInDirectory = `${unitPath}.d`
  /** Returns the path of the drop-in, unless the administrator has a file there. The unit file then holds the flags. */
  const ownDropIn = (): string | undefined => {
    const path = spec.dropIn && `${dropInDirectory}/${spec.dropIn.name}`
    return path && (files.read(path) ?? dropInMark).includes(dropInMark) ? path : undefined
  }
  const isOwnUnit = (text: string): boolean =>
    [spec.description, firstEtcdDescription].some((each) => text.includes(`Description=${each}\n`))
  const systemctl = (...args: string[]) => run(name, args)
  const isInState = (state: 'active' | 'failed'): Promise<boolean> =>
    systemctl(`is-${state}`, '--quiet', name).then(
      () => true,
      () => false,
    )
  return {
    logs: `journalctl -xeu ${name}`,
    async start() {
      const dropIn = ownDropIn()
      // The drop-in goes first, so that an interrupted upgrade leaves a complete command line.
      if (dropIn) {
        files.write(dropIn, dropInText(spec, launcher), 0o644)
        // Every user can read units with `systemctl cat`.
        chmodSync(files.locate(dropInDirectory), 0o755)
      }
      backUp(files, unitPath, isOwnUnit)
      files.write(unitPath, unitText(dropIn ? spec : { ...spec, dropIn: undefined }, launcher), 0o644)
      await systemctl('enable', '--no-reload', name)
      await systemctl('daemon-reload')
      // The link that starts the service at boot must survive a power failure.
      if (files.exists(wantsDirectory)) syncDirectory(files.locate(wantsDirectory))
      await systemctl('restart', name)
    },
    async stop() {
      if (files.exists(unitPath)) await systemctl('stop', name)
    },
    async remove() {
      const dropIn = ownDropIn()
      if (dropIn) files.remove(dropIn)
      if (dropIn && files.list(dropInDirectory).length === 0) files.remove(dropInDirectory)
      if (!files.exists(unitPath)) return
      await systemctl('disable', '--now', name)
      // systemd keeps listing a unit that has failed or was killed while stopping, even without its file.
      if (await isInState('failed')) await systemctl('reset-failed', name)
      if (isOwnUnit(regularFileText(files, unitPath) ?? '')) files.remove(unitPath)
      await systemctl('daemon-reload')
    },
    isActive: () => isInState('active'),
    async launched() {
      const [, program, script] = /^ExecStart=(\S+) (\S+) /m.exec(files.read(ownDropIn() ?? unitPath) ?? files.read(unitPath) ?? '') ?? []
      return program && script ? { node: program, entry: script } : undefined
    },
  }
}

/** Returns the unit file. If the service has a drop-in, the flags are there instead. */
export function unitText(spec: ServiceSpec, launcher: Launcher): string {
  const { name, description, args, dropIn } = spec
  return `[Unit]
Description=${description}
Wants=network-online.target
After=network-online.target

[Service]
${Object.entries(smallEnvironment())
  .map(([variable, value]) => `Environment=${variable}=${value}`)
  .join('\n')}
${(dropIn ? [execStart(spec, launcher, [])] : [...environmentFiles(spec), execStart(spec, launcher, [...args, ...fileVariables(spec)])]).join('\n')}
SyslogIdentifier=${name}
Restart=always
StartLimitInterval=0
RestartSec=10
KillMode=process

[Install]
WantedBy=multi-user.target
`
}

export function dropInText(spec: ServiceSpec, launcher: Launcher): string {
  const variables = Object.entries(spec.dropIn?.variables ?? {})
  return `${dropInMark}
[Service]
${variables.map(([variable, args]) => `Environment="${variable}=${args.join(' ')}"`).join('\n')}
${environmentFiles(spec).join('\n')}
ExecStart=
${execStart(spec, launcher, [...variables.map(([variable]) => `$${variable}`), ...fileVariables(spec)])}
`
}

const flagsFiles = ({ flags, extraFlags }: ServiceSpec): FlagsFile[] => [flags, ...(extraFlags ? [extraFlags] : [])]
const environmentFiles = (spec: ServiceSpec): string[] => flagsFiles(spec).map(({ path }) => `EnvironmentFile=-${path}`)
const fileVariables = (spec: ServiceSpec): string[] => flagsFiles(spec).map(({ variable }) => `$${variable}`)

function execStart({ component }: ServiceSpec, { node, entry }: Launcher, args: readonly string[]): string {
  return `ExecStart=${[node, entry, component, ...args].join(' ')}`
}

export async function runSystemctl(name: string, args: readonly string[]): Promise<void> {
  try {
    await runProgram('systemctl', args)
  } catch (error) {
    throw new QuorateError('ServiceFailed', `systemctl ${args.join(' ')} failed: ${(error as Error).message}`, {
      remedy: `Check the output of "systemctl status ${name}" and "journalctl -xeu ${name}".`,
      cause: error,
    })
  }
}
