/** The `helm` command of a host. It runs the host's own Helm or this machine's, and downloads one if neither exists. */
import type { ImageFile } from '../../../images/tar.js'
import { withCredentials } from '../software/commands.js'
import { proxyFile } from '../pull-proxy.js'
import { scriptFile } from '../software/files.js'
import { borrowed } from '../software/programs.js'

const installed = '/usr/local/bin/helm'

/** The download uses the proxy of image pulls, which may be the host's only outbound access. */
const script = `for helm in ${installed} /usr/bin/helm ${borrowed.helm}; do
  if [ -x $helm ]; then break; fi
done
if [ ! -x $helm ]; then
  helm=${installed}
  echo "helm: not installed yet, so downloading it from conda-forge to $helm" >&2
  if ! (set -a; . ${proxyFile}; sh ${borrowed.package}/node-image/install-helm.sh) < /dev/null >&2; then
    echo 'helm: the download failed. It needs root and outbound access, which a lab with --offline does not have.' >&2
    echo 'Install Helm on the outer machine, and then run "quorate down" and "quorate up". sudo can hide the directories of your own PATH.' >&2
    exit 127
  fi
fi
${withCredentials('$helm')}`

/** It comes first on the PATH, and leaves /usr/local/bin/helm to the node image and to Helm's own installer. */
export const helmCommand: ImageFile = scriptFile('usr/local/sbin/helm', script)
