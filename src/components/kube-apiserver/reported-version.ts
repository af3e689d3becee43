import { FlagError, type Flags } from '../../component-base/flags/flags.js'
import { gitVersion, kubernetesVersion } from '../../api/version.js'
import { useUpstream } from '../../base/use-upstream.js'

/** Returns the version that the server reports. --version=vX.Y.Z-SUFFIX can change the suffix, but not the release. */
export function reportedVersion(flags: Flags): string {
  const given = flags.string('version')
  if (!given.startsWith('v')) return gitVersion
  const [, release = ''] = /^(v\d+\.\d+\.\d+)(?:[-+][\w.+-]+)?$/.exec(given) ?? []
  if (release === kubernetesVersion) return given
  throw new FlagError(
    `invalid argument ${JSON.stringify(given)} for "--version" flag: version ${JSON.stringify(given)} must match major/minor/patch of default version ${JSON.stringify(gitVersion)}`,
    `${useUpstream()}.`,
  )
}
