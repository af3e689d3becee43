/** The image layers that come from a host's own root file system, which has every program that the components run. */
import { once } from 'node:events'
import { buffer, text } from 'node:stream/consumers'
import { QuorateError } from '../../../../base/errors.js'
import { spawn } from '../../../../base/node/child-process.js'
import type { Host } from '../driver.js'
import { borrowed } from '../software/programs.js'
import { type Layer, layerOf } from './layers.js'

export interface BaseLayers {
  /** A shell, the network tools and the C library. Builds other than the official ones need its loader. */
  readonly tools: Layer
  /** Node.js and Quorate. */
  readonly quorate: Layer
}

/**
 * Writes an archive of the files in $files and their shared libraries. It follows links, and stores a file with several names only once.
 * iptables loads its extensions at run time, from a directory next to its libraries, and they need libraries of their own.
 * Debian's libnode aborts without some modules in /usr/share/nodejs. It names them, and the rest of that directory can be large.
 * conda's Node.js has libraries in bin/../lib, and tar would cut such a path short.
 */
const pack = String.raw`libraries() { ldd "$@" 2> /dev/null | grep -o '\s/[^ ]* (' | tr -d ' \t(' | xargs -r realpath -s | sort -u; }
for library in $(libraries $files); do
  case $library in
    */libxtables.*) files="$files $(realpath "$(dirname "$library")/xtables")/*" ;;
    */libnode.*)
      for module in $(LC_ALL=C grep -aoE '/usr/share/nodejs/[a-z0-9-]+' "$library"); do
        if [ -d "$module" ]; then files="$files $module"; fi
      done ;;
  esac
done
printf '%s\n' $files $(libraries $files) | sed 's|^/||' | sort -u | tar -c -h -C / --owner=0 --group=0 --mtime=@0 -T - -f -`

const tools = `for name in sh mount ip bridge nft conntrack iptables iptables-save iptables-restore ip6tables ip6tables-save ip6tables-restore; do
  files="$files $(command -v $name)"
done
files="$files /bin/sh $(ls -d /etc/protocols /etc/services /etc/iproute2 /usr/share/iproute2 2> /dev/null || true)"
${pack}`

/** The add-ons take less memory with their own bundles, which the node image of an earlier release lacks. */
const addOnBundles = ['network', 'coredns', 'virtual-ip', 'kube-controller-manager'].map(
  (name) => `${borrowed.package}/dist/quorate-${name}.cjs`,
)

const quorate = `files='${borrowed.node} ${['package.json', 'bin/*', 'dist/quorate.cjs'].map((name) => `${borrowed.package}/${name}`).join(' ')}'
files="$files $(ls ${addOnBundles.join(' ')} 2> /dev/null || true)"
${pack}`

export async function baseLayers(host: Host): Promise<BaseLayers> {
  return { tools: await packedLayer(host, tools), quorate: await packedLayer(host, quorate) }
}

async function packedLayer(host: Host, script: string): Promise<Layer> {
  const [program = '', ...args] = host.command(['sh', '-ec', script])
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] })
  const [archive, stderr, [code]] = await Promise.all([buffer(child.stdout), text(child.stderr), once(child, 'close')])
  if (code === 0) return layerOf(() => [archive])
  throw new QuorateError(
    'ProgramFailed',
    `cannot collect the programs for the images on ${host.name}: ${stderr.trim() || `exit code ${code}`}`,
    {
      remedy: 'Check that the host has ip, nft, conntrack and iptables, and then try again.',
    },
  )
}
