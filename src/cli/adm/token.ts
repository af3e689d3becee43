/** `quorate token` manages the bootstrap tokens with which nodes join. */
import type { Command } from 'commander'
import { defaultTokenTtl, nodeTokenGroup, tokenUsages } from '../../adm/config/defaults.js'
import { fieldErrorText } from '../../adm/config/documents.js'
import { loadInit } from '../../adm/config/load.js'
import type { BootstrapToken } from '../../adm/config/types.js'
import { validateToken } from '../../adm/config/validation.js'
import { dryTransport } from '../../adm/dry-run/transport.js'
import { accessClient, clusterClient } from '../../adm/machine/cluster-client.js'
import { machineFacts } from '../../adm/machine/facts.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import type { KnownToken } from '../../adm/objects/bootstrap-token.js'
import { tokenOutput } from '../../adm/output/objects.js'
import { joinCommand } from '../../adm/tokens/join-command.js'
import { generateToken } from '../../adm/tokens/token.js'
import { clusterInfo, createToken, deleteToken, listTokens } from '../../adm/tokens/tokens.js'
import { shortDuration } from '../../api/tables/human-duration.js'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { table } from '../../base/table.js'
import type { Client, Transport } from '../../client/client.js'
import { readUserKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { withExamples } from '../../component-base/help-examples.js'
import { kubeconfigFiles } from '../../local/api/kubeconfig-merge.js'
import { localContext } from '../local/context.js'
import { configOption, configSource, defined, dryRunOption, addIgnoredOptions, listOption } from './options.js'
import { formatOption, objectsText, type OutputFormat } from './output.js'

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
  const token = program.command('token').description('Manage the bootstrap tokens that nodes use to join the cluster')
  const generate = addIgnoredOptions(token.command('generate'), '--kubeconfig <file>', '--dry-run')
    .description('Generate and print a random token without creating it in the cluster')
    .action(() => console.log(generateToken()))
  withExamples(generate, [['quorate token generate', 'Generate a token to pass to "quorate init --token"']])
  const create = onCluster(token.command('create').description('Create a bootstrap token in the cluster'))
    .argument('[token]', 'Token to create, in the format [a-z0-9]{6}.[a-z0-9]{16} (default: a random token)')
    .addOption(configOption())
    .option('--ttl <duration>', `Time until the token expires, or 0 for no expiration (default: ${defaultTokenTtl})`)
    .addOption(listOption('--usages <usages>', `Comma-separated ways in which the token can be used (default: ${tokenUsages.join(',')})`))
    .addOption(listOption('--groups <groups>', `Comma-separated extra groups that the token authenticates as (default: ${nodeTokenGroup})`))
    .option('--description <text>', 'Human-readable description of the token')
    .option('--print-join-command', 'Print the full "quorate join" command instead of only the token')
    .option('--certificate-key <key>', 'Certificate key to include with --print-join-command, for joining a control plane node')
    .action(runCreate)
  withExamples(create, [
    ['quorate token create', 'Create a random token that expires after 24 hours'],
    ['quorate token create --ttl 2h --print-join-command', 'Create a token and print the command for joining a worker'],
    ['quorate token create --config kubeadm.yaml', 'Create the tokens listed under bootstrapTokens in a configuration file'],
  ])
  const list = onCluster(token.command('list').description('List the bootstrap tokens in the cluster'))
    .addOption(formatOption())
    .action(async ({ output, ...flags }: ClusterFlags & { output: OutputFormat }) => withClient(flags, (client) => runList(client, output)))
  withExamples(list, [['quorate token list', 'List the tokens and their expiration times']])
  const deletion = onCluster(token.command('delete').description('Delete bootstrap tokens from the cluster'))
    .argument('<token...>', 'Tokens or token IDs to delete')
    .action(async (tokens: string[], flags: ClusterFlags) =>
      withClient(flags, async (client) => {
        for (const each of tokens) {
          await deleteToken(client, each)
          if (!flags.dryRun) console.log(`bootstrap token "${each.split('.')[0] ?? ''}" deleted`)
        }
      }),
    )
  withExamples(deletion, [['quorate token delete abcdef', 'Delete the token whose ID is abcdef']])
}

function onCluster(command: Command): Command {
  return command
    .option(
      '--kubeconfig <file>',
      `Kubeconfig file for connecting to the cluster (default: $KUBECONFIG, then ~/.kube/config, then ${adminPath})`,
    )
    .addOption(dryRunOption())
}

async function withClient({ kubeconfig, dryRun }: ClusterFlags, work: (client: Client) => Promise<void>): Promise<void> {
  // Dry-run messages go to stderr, because scripts read stdout.
  const around = (transport: Transport) => dryTransport(transport, (line) => console.error(line))
  const { platform, kubeconfigVariable: variable } = localContext()
  const usual = kubeconfigFiles({ given: kubeconfig, variable, listSeparator: platform.listSeparator, home: platform.kubectlHome() })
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
  const errors = tokens.flatMap((token) => validateToken(token, 'token'))
  if (errors.length > 0) throw new QuorateError('BadUsage', errors.map(fieldErrorText).join('\n'))
  await withClient(flags, async (client) => {
    for (const token of tokens) await createToken(client, token, realClock().now())
    const [{ token } = { token: '' }] = tokens
    console.log(
      flags.printJoinCommand ? joinCommand({ ...(await clusterInfo(client)), token, certificateKey: flags.certificateKey }) : token,
    )
  })
}

/** Returns the tokens of the configuration file, or the token that the flags describe. The two cannot be combined. */
function tokensOf(given: string | undefined, { config, ttl, usages, groups, description }: CreateFlags): readonly BootstrapToken[] {
  const specified = defined({ ttl, usages, groups, description })
  if (config === undefined)
    return [{ token: given ?? '', ttl: defaultTokenTtl, usages: [...tokenUsages], groups: [nodeTokenGroup], ...specified }]
  const [flag = given === undefined ? undefined : 'a token argument'] = Object.keys(specified).map((name) => `--${name}`)
  if (flag !== undefined)
    throw new QuorateError('BadUsage', `cannot use --config together with ${flag}`, {
      remedy: 'Set the value under bootstrapTokens in the configuration file instead.',
    })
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
