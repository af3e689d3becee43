/**
 * Stops the provider if the hosts file asks for another configuration than the running cluster has. It does not apply the change, because
 * an outdated file that only adds a host must not restart the control plane or undo later changes.
 */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { parseYamlDocuments } from '../../../api/codec/yaml/yaml-file.js'
import type { JsonValue } from '../../../api/object.js'
import { mergePatch } from '../../../api/patch/merge-patch.js'
import { QuorateError } from '../../../base/errors.js'
import { isRecord } from '../../../base/record.js'
import { isStringInDocument } from '../../config/documents.js'
import { changedKindsLabel } from '../../upgrade/edits.js'
import { type Hosts, must } from './commands.js'
import type { HostState } from './host-state.js'
import type { HostEntry, HostsFile } from './hosts-file.js'
import type { Remote } from './remote.js'

const digestScript = 'test ! -e "$1" || sha256sum < "$1"'

/** `running` lists the control plane nodes that are set up. Throws ClusterDiffers, or HostFailed for a change that no upgrade can apply. */
export async function checkUnchanged(file: HostsFile, running: readonly HostState[], deps: Hosts): Promise<void> {
  const remotes = running.map(({ host }) => deps.remotes.get(host.name) as Remote)
  for (const remote of remotes) await checkFiles(remote, file, deps)
  const [first] = remotes
  if (!first || file.config === '') return
  const plan = ['quorate', 'upgrade', 'plan', '--config', '-', '--ignore-preflight-errors=VersionSkew']
  const { stdout } = await must(first, plan, deps, { input: asInitGotIt(file.config, first.host), quiet: true })
  const [, kinds] = new RegExp(`${changedKindsLabel}: (.*)`).exec(stdout) ?? []
  if (kinds)
    throw new QuorateError('ClusterDiffers', `the hosts file and the running cluster differ in their ${kinds}. No host has joined`, {
      remedy: `To apply the file, copy it to ${first.host.name}, run "quorate upgrade apply --config FILE" there, and follow its output. To keep the cluster as it is, correct the file. Then run this command again.`,
    })
}

async function checkFiles(remote: Remote, { files }: HostsFile, deps: Hosts): Promise<void> {
  for (const [from, to] of Object.entries(files)) {
    const { stdout } = await must(remote, ['sh', '-c', digestScript, 'digest', to], deps, { quiet: true })
    if (!stdout.includes(createHash('sha256').update(readFileSync(from)).digest('hex')))
      throw new QuorateError('ClusterDiffers', `${to} on ${remote.host.name} is missing or differs from ${from}. No host has joined`, {
        remedy: 'Copy the current version to each place that lacks it, restart the components that read it, and run this command again.',
      })
  }
}

/** The provider's flags override the name and the address in an InitConfiguration. */
function asInitGotIt(config: string, { name, address }: HostEntry): string {
  const flags: JsonValue = { nodeRegistration: { name }, localAPIEndpoint: { advertiseAddress: address } }
  return parseYamlDocuments(config, 'the hosts file', { isString: isStringInDocument })
    .map((document) =>
      writeYaml(isRecord(document) && document.kind === 'InitConfiguration' ? mergePatch(document as JsonValue, flags) : document),
    )
    .join('---\n')
}
