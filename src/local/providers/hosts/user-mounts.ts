/** Keeps the commands that Quorate runs on a lab's hosts away from the files that the user has mounted there. */
import { localPathDirectories, volumesDirectory } from '../../../api/provisioned-volumes.js'
import { QuorateError } from '../../../base/errors.js'
import { type Warning, warning } from '../../../base/warning.js'
import { mountProviding, mountTouching } from '../../config/layout/mount-paths.js'
import { externalEtcdPaths, resetPaths, type SetupRole, setupPaths } from '../../config/layout/node-files.js'
import { hostsFiles } from '../../config/layout/registries.js'
import type { Mount } from '../../config/layout/settings.js'
import { gatewayAddresses } from './addresses.js'
import type { Host } from './driver.js'
import type { LabHost } from './lab-state.js'
import type { Lab } from './lab.js'

/** Takes pairs of a path and its `unlessWith`, and prints the paths that are in the way. */
const occupiedScript = `while [ $# -gt 0 ]; do
  if [ ! -e "$2" ] && [ -n "$(ls -A "$1" 2> /dev/null)" ]; then echo "$1"; fi
  shift 2
done`

/** Returns a mount in which `reset` would delete files. */
export function mountInResetPaths({ settings }: LabHost): Mount | undefined {
  return mountTouching(resetPaths, settings?.mounts)
}

/** Throws QuorateError if the reset that repeats an unfinished setup would delete mounted files. */
export function checkReset(lab: Lab, entry: LabHost): void {
  const mount = mountInResetPaths(entry)
  if (!mount) return
  throw new QuorateError(
    'StartFailed',
    `cannot repeat the unfinished setup of ${entry.name}: a reset would delete files in ${mount.source}, which is its ${mount.target}`,
    { remedy: startOverAdvice(lab, entry) },
  )
}

/** Returns the next steps for a node whose setup did not finish and cannot be repeated. */
export function startOverAdvice(lab: Lab, entry: LabHost): string {
  const { name, hosts } = lab.state
  const hasCluster = hosts.some(({ role, setup }) => role === 'control-plane' && setup === 'done')
  const removal = hasCluster ? `To continue without the node, run \`${lab.command(`node remove ${entry.name}`)}\`. ` : ''
  return `${removal}To start over, run \`quorate delete ${name}\`, which keeps the mounted files, and create the cluster again.`
}

/** Throws QuorateError if `init` or `join` would overwrite mounted files. Unlike this machine, the host can always see them. */
export async function checkSetup(lab: Lab, host: Host, role: SetupRole): Promise<void> {
  const { name, store, settings } = lab.state
  const mounts = lab.entry(host.name).settings?.mounts
  const written = [
    ...setupPaths(role, settings?.upstream !== undefined),
    ...(store === 'external' && role !== 'worker' ? externalEtcdPaths : []),
  ]
  const pairs = written.filter(({ path }) => mountTouching([path], mounts)).flatMap(({ path, unlessWith = '' }) => [path, unlessWith])
  if (pairs.length === 0) return
  const occupied = (await host.must(['sh', '-ec', occupiedScript, 'sh', ...pairs])).split('\n').filter(Boolean)
  if (occupied.length > 0)
    throw new QuorateError('StartFailed', `cannot set up ${host.name}: it would overwrite ${occupied.join(', ')} in its extraMounts`, {
      remedy: `Move these files elsewhere, and run \`quorate up ${name}\` to continue.`,
    })
}

/** Returns a sentence for each mount of a running host that keeps a setting from taking effect. */
export async function mountWarnings(lab: Lab, host: Host): Promise<Warning[]> {
  const { mounts = [] } = lab.entry(host.name).settings ?? {}
  const warnings: Warning[] = []
  const claims = mounts.find(({ target }) => localPathDirectories.includes(target))
  if (claims && (await host.exec(['mountpoint', '-q', volumesDirectory])).code !== 0)
    warnings.push(
      warning(
        `the volumes of ${host.name} are not in ${claims.source}, so deleting the node destroys them. ` +
          'A restart of the node moves them, if that directory has room and no volumes of the same names.',
        { changesNoResult: 'the pods still have their volumes, and the next boot repeats the move' },
      ),
    )
  for (const { path, content } of hostsFiles(lab.state.settings, gatewayAddresses(lab.state).ip)) {
    const mount = mountProviding(path, mounts)
    if (mount && (await host.exec(['cat', '--', path])).stdout !== content)
      warnings.push(
        warning(`the mount of ${mount.source} on ${host.name} overrides the cluster's registry settings in ${path}.`, {
          chosenWith: 'extraMounts',
        }),
      )
  }
  return warnings
}
