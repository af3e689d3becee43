/** The tree of commands: what there is, in the order and groups of --help. */
import { Command, Option } from 'commander'
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import { gitVersion, packageVersion, platformName } from '../api/version.js'
import { componentPurposes } from '../node/components/mains.js'
import { addCerts } from './adm/certs.js'
import { addConfig } from './adm/config.js'
import { addEtcd } from './adm/etcd.js'
import { addInit } from './adm/init.js'
import { addJoin } from './adm/join.js'
import { addProvider } from './adm/provider.js'
import { addReset } from './adm/reset.js'
import { addToken } from './adm/token.js'
import { addUpgrade } from './adm/upgrade.js'
import { addCompletion } from './completion/completion.js'
import { runComponent } from './component-command.js'
import { addDesign } from './design/design.js'
import { addDoctor } from './doctor/doctor.js'
import { addDrill } from './drill/drill.js'
import { addMachine } from './machine-command.js'
import { writeUsageError } from './safe-output.js'
import { addSupervise } from './supervise-command.js'
import { addDelete, addDown } from './local/down.js'
import { addEnvtest } from './local/envtest.js'
import { addKubeconfig } from './local/kubeconfig.js'
import { addList } from './local/list.js'
import { addLoad } from './local/load.js'
import { addLogs } from './local/logs.js'
import { addNode } from './local/node.js'
import { addPower } from './local/power.js'
import { addStatus } from './local/status.js'
import { addUp } from './local/up.js'

const local = [
  addUp,
  addDown,
  addDelete,
  addList,
  addStatus,
  addPower,
  addLogs,
  addLoad,
  addNode,
  addKubeconfig,
  addDrill,
  addEnvtest,
  addMachine,
]
const real = [addInit, addJoin, addReset, addUpgrade, addEtcd, addCerts, addToken, addConfig, addProvider, addSupervise]

export function createProgram(): Command {
  const program = new Command('quorate')
    .description('A Kubernetes-compatible, highly available cluster in one npm package.')
    .version(packageVersion, '--version', 'print the version of this package')
    // Else a command would take the flags of the commands below it, where they have the same names, for its own.
    .enablePositionalOptions()
    .showSuggestionAfterError()
    .configureOutput({ outputError: writeUsageError })
    .exitOverride()
  program.commandsGroup('A cluster on this machine:')
  for (const add of local) add(program)
  program.commandsGroup('A cluster on real hosts:')
  for (const add of real) add(program)
  program.commandsGroup('Any cluster:')
  addDoctor(program)
  addDesign(program)
  program.commandsGroup('Components, each by itself (flags: quorate COMPONENT --help):')
  addComponents(program)
  program.commandsGroup('Commands:')
  program
    .command('version')
    .description('print the version of this package and of the Kubernetes API it serves')
    .addOption(
      new Option('-o, --output <format>', 'short: that of the API alone; json or yaml for scripts').choices(['short', 'json', 'yaml']),
    )
    .action(({ output }: { output?: 'short' | 'json' | 'yaml' }) => console.log(versionText(output)))
  addCompletion(program)
  addHelp(program)
  leadToHelp(program, 'quorate')
  return program
}

function addHelp(program: Command): void {
  program
    .command('help')
    .description('what --help prints: quorate help up, quorate help drill start')
    .argument('[command...]')
    .action(async (words: string[]) => {
      let command = program
      for (const word of words) {
        const named = command.commands.find((each) => each.name() === word)
        if (!named) return command.error(`error: unknown command '${word}'`)
        command = named
      }
      await program.parseAsync([...words, '--help'], { from: 'user' })
    })
}

/** Whoever has given a command wrong flags is sent to the help of that command. `help` is there once, not in every group. */
function leadToHelp(command: Command, path: string): void {
  command.helpCommand(false).showHelpAfterError(`See \`${path} --help\`.`)
  for (const each of command.commands) leadToHelp(each, `${path} ${each.name()}`)
}

/** In the shape of kubectl's and kubeadm's, with the version of the package beside it. */
function versionText(output: 'short' | 'json' | 'yaml' | undefined): string {
  if (output === undefined) return `quorate ${packageVersion} (Kubernetes ${gitVersion})`
  if (output === 'short') return gitVersion
  const [, major, minor] = /^v(\d+)\.(\d+)/.exec(gitVersion) ?? []
  const all = { version: packageVersion, gitVersion, clientVersion: { major, minor, gitVersion, platform: platformName } }
  return output === 'json' ? JSON.stringify(all) : writeYaml(all).trimEnd()
}

function addComponents(program: Command): void {
  for (const [name, purpose] of Object.entries(componentPurposes)) {
    // `quorate etcd` is a component with commands beside it.
    if (name === 'etcd') continue
    program
      .command(name)
      .description(purpose)
      .allowUnknownOption()
      .allowExcessArguments()
      .helpOption(false)
      .action((_: unknown, command: Command) => runComponent(name, command.args))
  }
}
