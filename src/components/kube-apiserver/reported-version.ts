import { FlagError, type Flags } from '../../node/flags/flags.js'
import { gitVersion, kubernetesVersion } from '../../api/version.js'

/** What the server says it is: --version=vX.Y.Z… may add to the release or leave out whose it is, not name another. */
export function reportedVersion(flags: Flags): string {
  const given = flags.string('version')
  if (!given.startsWith('v')) return gitVersion
  const [, release] = /^(v\d+\.\d+\.\d+)(?:[-+][\w.+-]+)?$/.exec(given) ?? []
  if (release === kubernetesVersion) return given
  throw new FlagError(
    `invalid argument ${JSON.stringify(given)} for "--version" flag: version ${JSON.stringify(given)} must match major/minor/patch of default version ${JSON.stringify(gitVersion)}`,
  )
}
