/** `quorate token`: what machines join with. */
import type { Command } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import type { Client, Transport } from '../../client/client.js'
import { loadInit } from '../../adm/config/load.js'
import type { BootstrapToken } from '../../adm/config/types.js'
import { dryTransport } from '../../adm/dry-run/transport.js'
import { machineFacts } from '../../adm/machine/facts.js'
import { defaultTokenTtl, nodeTokenGroup, tokenUsages } from '../../adm/config/defaults.js'
import { faultText } from '../../adm/config/documents.js'
import { tokenFaults } from '../../adm/config/validation.js'
import { accessClient, clusterClient } from '../../adm/machine/cluster-client.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import type { KnownToken } from '../../adm/objects/bootstrap-token.js'
import { tokenOutput } from '../../adm/output/objects.js'
import { shortDuration } from '../../api/tables/human-duration.js'
import { joinCommand } from '../../adm/tokens/join-command.js'
import { generateToken } from '../../adm/tokens/token.js'
import { clusterInfo, createToken, deleteToken, listTokens } from '../../adm/tokens/tokens.js'
import { kubeconfigFiles } from '../../local/kubeconfig-merge.js'
import { readUserKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { localContext } from '../local/context.js'
import { table } from '../local/output.js'
import { formatOption, objectsText, type OutputFormat } from './output.js'
import { configOption, configSource, defined, dryRunOption, examples, idleOptions, listOption } from './options.js'

const adminPath = '/etc/kubernetes/admin.conf'

interface ClusterFlags {
  readonly kubeconfig?: string
  readonly dryRun?: true
}

interface CreateFlags extends ClusterFlags {
  readonly config?: string
  readonly ttl?: string
  readonly usages?: string[]
  readonly groups?: string[]
  readonly description?: string
  readonly printJoinCommand?: true
  readonly certificateKey?: string
}

export function addToken(program: Command): void {
  const token = program.command('token').description('bootstrap tokens: what machines join with')
  idleOptions(token.command('generate'), '--kubeconfig <file>', '--dry-run')
    .description('print a random token, without making it known to a cluster')
    .action(() => console.log(generateToken()))
  const create = onCluster(token.command('create').description('make a token known to the cluster'))
    .argument('[token]', 'ID.SECRET (default: a random one)')
    .addOption(configOption())
    .option('--ttl <duration>', `how long it holds; 0: for ever (default: ${defaultTokenTtl})`)
    .addOption(listOption('--usages <usages>', `what it is for (default: ${tokenUsages.join(',')})`))
    .addOption(listOption('--groups <groups>', `whom it stands for (default: ${nodeTokenGroup})`))
    .option('--description <text>', 'for people')
    .option('--print-join-command', 'print the command by which a machine joins with it')
    .option('--certificate-key <key>', 'with --print-join-command: the command of a control plane')
    .action(runCreate)
  examples(create, [
    'quorate token create',
    'quorate token create --ttl 2h --print-join-command',
    'quorate token create --config kubeadm.yaml   # its bootstrapTokens',
  ])
  onCluster(token.command('list').description('show the tokens'))
    .addOption(formatOption())
    .action(async ({ output, ...flags }: ClusterFlags & { output: OutputFormat }) => withClient(flags, (client) => runList(client, output)))
  onCluster(token.command('delete').description('take tokens away'))
    .argument('<token...>', 'tokens, or their ids')
    .action(async (tokens: string[], flags: ClusterFlags) =>
      withClient(flags, async (client) => {
        for (const each of tokens) {
          await deleteToken(client, each)
          if (!flags.dryRun) console.log(`bootstrap token "${each.split('.')[0] ?? ''}" deleted`)
        }
      }),
    )
}

function onCluster(command: Command): Command {
  return command
    .option('--kubeconfig <file>', `how the cluster is reached (default: $KUBECONFIG or ~/.kube/config, else ${adminPath})`)
    .addOption(dryRunOption())
}

async function withClient({ kubeconfig, dryRun }: ClusterFlags, work: (client: Client) => Promise<void>): Promise<void> {
  // What is printed may be read by a script: what would be done goes beside it.
  const around = (transport: Transport) => dryTransport(transport, (line) => console.error(line))
  const { platform, kubeconfigVariable: variable } = localContext()
  const usual = kubeconfigFiles({ given: kubeconfig, variable, listSeparator: platform.listSeparator, home: platform.home() })
  const access = readUserKubeconfig(usual, { env: process.env })
  const options = dryRun ? { around } : {}
  const fallback = kubeconfig === undefined ? [...usual, adminPath] : usual
  const client = access ? accessClient(access, options) : clusterClient(nodeFiles(), fallback, options)
  try {
    await work(client)
  } finally {
    await client.close()
  }
}

async function runCreate(given: string | undefined, flags: CreateFlags): Promise<void> {
  if (flags.certificateKey !== undefined && !flags.printJoinCommand)
    throw new QuorateError('BadUsage', 'cannot use --certificate-key without --print-join-command')
  const tokens = tokensOf(given, flags).map((token) => ({ ...token, token: token.token || generateToken() }))
  const faults = tokens.flatMap((token) => tokenFaults(token, 'token'))
  if (faults.length > 0) throw new QuorateError('BadUsage', faults.map(faultText).join('\n'))
  await withClient(flags, async (client) => {
    for (const token of tokens) await createToken(client, token, realClock().now())
    const [{ token } = { token: '' }] = tokens
    console.log(
      flags.printJoinCommand ? joinCommand({ ...(await clusterInfo(client)), token, certificateKey: flags.certificateKey }) : token,
    )
  })
}

/** Those of a configuration file, or the one that the flags describe: a file leaves nothing for them to say. */
function tokensOf(given: string | undefined, { config, ttl, usages, groups, description }: CreateFlags): readonly BootstrapToken[] {
  const said = defined({ ttl, usages, groups, description })
  if (config === undefined)
    return [{ token: given ?? '', ttl: defaultTokenTtl, usages: [...tokenUsages], groups: [nodeTokenGroup], ...said }]
  const [flag = given === undefined ? undefined : 'a token'] = Object.keys(said).map((name) => `--${name}`)
  if (flag !== undefined)
    throw new QuorateError('BadUsage', `--config and ${flag} cannot be given together`, { remedy: 'Write it below bootstrapTokens.' })
  return loadInit(configSource(config), machineFacts()).init.bootstrapTokens
}

async function runList(client: Client, format: OutputFormat): Promise<void> {
  const tokens = await listTokens(client)
  if (format === 'text') console.log(tokensText(tokens, realClock().now()))
  else process.stdout.write(objectsText(tokens.map(tokenOutput), format))
}

function tokensText(tokens: readonly KnownToken[], nowMs: number): string {
  const rows = tokens.map(({ token, expires, usages, groups, description }) => [
    token,
    expires === undefined ? '<forever>' : shortDuration(Date.parse(expires) - nowMs),
    expires ?? '<never>',
    usages.join(',') || '<none>',
    description || '<none>',
    groups.join(',') || '<none>',
  ])
  return table([['TOKEN', 'TTL', 'EXPIRES', 'USAGES', 'DESCRIPTION', 'EXTRA GROUPS'], ...rows])
}
