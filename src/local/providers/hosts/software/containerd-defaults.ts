/**
 * Courses replace containerd's configuration with the output of `containerd config default`, which lacks settings that pods need in a lab.
 * This wrapper adds them to that output, and passes every other command to containerd. It leaves the cgroup driver to the user.
 */
import { systemPath } from '../../../command-host.js'
import { hostsDirectory } from '../../../config/layout/registries.js'
import type { ImageFile } from '../../../images/tar.js'
import { pauseName } from '../../../linux/container-host/pause-image.js'
import { pluginDirectory } from './containerd-service.js'
import { scriptFile, stateDirectory } from './files.js'

const wrapperPath = `${stateDirectory}/containerd`
const linkPath = '/usr/local/sbin/containerd'

/** Returns the wrapper. Its edits fit the output of containerd 1.6, 1.7 and 2.x. */
export function containerdWrapper(canLowerScores: boolean): ImageFile {
  const edits = String.raw`s|^( *sandbox(_image)? = ).*|\1"${pauseName}"|
s/^( *enable_(unprivileged_ports|cdi) = ).*/\1true/
s|^( *restrict_oom_score_adj = ).*|\1${!canLowerScores}|
s|/usr/lib/cni|${pluginDirectory}|
/\.registry\]$/,/config_path/ s|(config_path = ).*|\1"${hostsDirectory}"|`
  return scriptFile(
    wrapperPath.slice(1),
    `for directory in ${systemPath.replaceAll(':', ' ')}; do
  real=$directory/containerd
  if [ -x "$real" ] && [ ! "$real" -ef "$0" ]; then break; fi
done
[ "$*" = 'config default' ] || exec "$real" "$@"
defaults=$("$real" config default) || exit
echo "# These defaults are adapted to a Quorate lab. For the original ones, run: $real config default"
printf '%s\\n' "$defaults" | sed -E '${edits}'`,
  )
}

/** The machine's containerd may itself be at the link's path. */
export const linkContainerdWrapper = `[ -e ${linkPath} ] || ln -s ${wrapperPath} ${linkPath}`
