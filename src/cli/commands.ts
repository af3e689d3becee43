/**
 * The table of all commands, in the order and groups that `quorate --help` shows. Each `add...` function registers commands that parse
 * their flags, call into another layer and print the result. They are loaded on demand, because loading all takes longer than most run.
 */
import type { Command } from 'commander'
import { componentPurposes } from '../component-base/components/mains.js'
import { componentsHeading, mainHeading } from './help-headings.js'

export interface Commands {
  /** The names of the commands that the loaded function adds. */
  readonly names: readonly string[]
  load(): Promise<(program: Command) => void>
}

const main: readonly Commands[] = [
  { names: ['up'], load: async () => (await import('./local/up.js')).addUp },
  { names: ['status'], load: async () => (await import('./local/status.js')).addStatus },
  { names: ['list'], load: async () => (await import('./local/list.js')).addList },
  { names: ['down'], load: async () => (await import('./local/down.js')).addDown },
  { names: ['delete'], load: async () => (await import('./local/down.js')).addDelete },
  { names: ['doctor'], load: async () => (await import('./doctor/doctor.js')).addDoctor },
  { names: ['rehearse'], load: async () => (await import('./rehearse/rehearse.js')).addRehearse },
  { names: ['dashboard'], load: async () => (await import('./dashboard/dashboard.js')).addDashboard },
]

const local: readonly Commands[] = [
  { names: ['kubeconfig'], load: async () => (await import('./local/kubeconfig.js')).addKubeconfig },
  { names: ['node'], load: async () => (await import('./local/node.js')).addNode },
  { names: ['logs'], load: async () => (await import('./local/logs.js')).addLogs },
  { names: ['load'], load: async () => (await import('./local/load.js')).addLoad },
  { names: ['save'], load: async () => (await import('./local/save.js')).addSave },
  { names: ['service'], load: async () => (await import('./local/service.js')).addService },
  { names: ['ssh'], load: async () => (await import('./local/hosts.js')).addSsh },
  { names: ['kind'], load: async () => (await import('./kind/kind.js')).addKind },
  { names: ['machine'], load: async () => (await import('./machine-command.js')).addMachine },
]

const failures: readonly Commands[] = [
  { names: ['kill', 'stop', 'start', 'pause', 'resume'], load: async () => (await import('./local/power.js')).addPower },
  { names: ['partition', 'heal'], load: async () => (await import('./local/hosts.js')).addPartitions },
  { names: ['drill'], load: async () => (await import('./drill/drill.js')).addDrill },
]

const testing: readonly Commands[] = [
  { names: ['envtest'], load: async () => (await import('./local/envtest.js')).addEnvtest },
  { names: ['explore'], load: async () => (await import('./explore/explore.js')).addExplore },
  { names: ['e2e'], load: async () => (await import('./e2e/e2e.js')).addE2e },
  { names: ['envtest-control-plane'], load: async () => (await import('./local/envtest-control-plane.js')).addEnvtestControlPlane },
]

const onHosts: readonly Commands[] = [
  { names: ['design'], load: async () => (await import('./design/design.js')).addDesign },
  { names: ['init'], load: async () => (await import('./adm/init.js')).addInit },
  { names: ['join'], load: async () => (await import('./adm/join.js')).addJoin },
  { names: ['reset'], load: async () => (await import('./adm/reset.js')).addReset },
  { names: ['upgrade'], load: async () => (await import('./adm/upgrade.js')).addUpgrade },
  { names: ['restart-components'], load: async () => (await import('./adm/restart-components.js')).addRestartComponents },
  { names: ['etcd'], load: async () => (await import('./adm/etcd.js')).addEtcd },
  { names: ['certs'], load: async () => (await import('./adm/certs.js')).addCerts },
  { names: ['token'], load: async () => (await import('./adm/token.js')).addToken },
  { names: ['config'], load: async () => (await import('./adm/config.js')).addConfig },
  { names: ['crictl'], load: async () => (await import('../crictl/crictl.js')).addCrictl },
  { names: ['provider'], load: async () => (await import('./adm/provider.js')).addProvider },
  { names: ['run-task'], load: async () => (await import('./adm/run-task.js')).addRunTask },
  { names: ['supervise'], load: async () => (await import('./supervise-command.js')).addSupervise },
]

function componentCommand(name: string): Commands {
  return {
    names: [name],
    async load() {
      const { addComponent } = await import('./component-command.js')
      return (program) => addComponent(program, name)
    },
  }
}

// `addEtcd` registers the etcd component, because `quorate etcd` also has subcommands.
const components = Object.keys(componentPurposes)
  .filter((name) => name !== 'etcd')
  .map(componentCommand)

const others: readonly Commands[] = [
  { names: ['build-node-image'], load: async () => (await import('./local/build-node-image.js')).addBuildNodeImage },
  { names: ['version'], load: async () => (await import('./version.js')).addVersion },
  { names: ['completion', 'complete'], load: async () => (await import('./completion/completion.js')).addCompletion },
  { names: ['help'], load: async () => (await import('./help.js')).addHelp },
]

/** The commands by the heading of their group. */
export const commandGroups: Readonly<Record<string, readonly Commands[]>> = {
  [mainHeading]: main,
  'Local clusters:': local,
  'Failures:': failures,
  'Testing:': testing,
  'Real hosts:': onHosts,
  'Other:': others,
  [componentsHeading]: components,
}
