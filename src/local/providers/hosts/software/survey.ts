/** Finds out, with one command, whether a host is prepared and what it offers for preparing it. */
import { QuorateError } from '../../../../base/errors.js'
import { cniPlugins, installHint, thisSystemFamily } from '../../../../base/node/install-advice.js'
import { cniDirectories } from '../../../linux/container-needs.js'
import { type Busybox, demoApplets } from './demo-image.js'
import { stateDirectory } from './files.js'
import type { Target } from './target.js'

/** This file exists once the first preparation has finished. */
export const preparedMarker = `${stateDirectory}/prepared`

export interface Survey {
  readonly cniDir: string
  /** Whether root on the host can lower a process's OOM score. */
  readonly canLowerScores: boolean
  readonly busybox: Busybox
}

/** Prints one fact a line: a key, then its values. The arguments are the candidates for the CNI directory. */
const script = `
if [ -e ${preparedMarker} ]; then echo prepared; exit; fi
if (echo -1000 > /proc/self/oom_score_adj) 2> /dev/null; then echo scores; fi
for dir; do
  if [ -x "$dir/bridge" ] && [ -x "$dir/host-local" ] && [ -x "$dir/loopback" ]; then echo cni "$dir"; break; fi
done
busybox=$(command -v busybox) || exit 0
set -f
echo applets $("$busybox" --list)
printf 'binary '; base64 -w0 "$busybox"; echo
for word in $(ldd "$busybox" 2>/dev/null); do
  case $word in /*) printf 'library %s ' "$word"; base64 -w0 "$word"; echo ;; esac
done
`

/** Returns undefined if the host is already prepared. `origin` says where the host's software comes from. */
export async function surveyHost(host: Target, origin: 'machine' | 'image'): Promise<Survey | undefined> {
  const lines = (await host.must(['sh', '-ec', script, 'survey', ...cniDirectories])).split('\n').map((line) => line.split(' '))
  const facts = (key: string): string[][] => lines.filter(([first]) => first === key).map((words) => words.slice(1))
  if (facts('prepared').length > 0) return undefined
  const missing = (what: string, name: string): QuorateError =>
    new QuorateError('RuntimeMissing', `cannot prepare ${host.name}: it lacks ${what}`, {
      remedy:
        origin === 'image'
          ? `Add ${name} to the node image, or omit --node-image. Then delete the cluster and create it again.`
          : `Install ${name} on this machine${installHint(thisSystemFamily(), name)}, and then try again.`,
    })
  const [cniDir] = facts('cni').flat()
  if (cniDir === undefined) throw missing(`the CNI plugins (looked in ${cniDirectories.join(', ')})`, cniPlugins)
  const [binary] = facts('binary').flat()
  if (binary === undefined) throw missing('BusyBox, from which the demo image is built', 'busybox')
  const applets = facts('applets').flat()
  const absent = demoApplets.filter((applet) => !applets.includes(applet))
  if (absent.length > 0) throw missing(`a BusyBox with ${absent.join(', ')} for the demo image`, 'busybox')
  const libraries = new Map(facts('library').map(([path = '', content = '']) => [path, Buffer.from(content, 'base64')]))
  return { cniDir, canLowerScores: facts('scores').length > 0, busybox: { binary: Buffer.from(binary, 'base64'), applets, libraries } }
}
