/**
 * Builds Flannel's images from pinned Go modules, under the names that its own manifest uses. Nothing is pulled. The CNI plugin is the one
 * from release 0.9.1 of the standard plugins, the last that included it.
 */
import { readdirSync, readFileSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import type { ImageFile } from '../../../src/local/images/tar.js'
import { programFiles } from '../../upstream/conformance/program-files.js'
import { busyboxImage } from '../../support/hosts/images.js'
import { must } from '../../support/programs.js'

export interface Flannel {
  /** The text of the release's kube-flannel.yml, unchanged. */
  readonly manifest: string
  readonly archives: readonly Uint8Array[]
}

const daemonModule = 'github.com/flannel-io/flannel'
const pluginPackage = 'github.com/containernetworking/plugins/plugins/meta/flannel'
const buildTimeoutMs = 1_200_000

/** Writes the binaries to `directory`. Go caches its work, so only the first build takes minutes. */
export async function buildFlannel(directory: string): Promise<Flannel> {
  const go = (module: string, ...args: string[]): Promise<string> =>
    must('go', args, { cwd: join(import.meta.dirname, module), timeoutMs: buildTimeoutMs })
  const [daemon, plugin] = [join(directory, 'flanneld'), join(directory, 'flannel')]
  await go('daemon', 'build', '-ldflags=-s -w', '-o', daemon, daemonModule)
  await go('plugin', 'build', '-ldflags=-s -w', '-o', plugin, pluginPackage)
  const source = (await go('daemon', 'list', '-m', '-f', '{{.Dir}}', daemonModule)).trim()
  const manifest = readFileSync(join(source, 'Documentation/kube-flannel.yml'), 'utf8')
  const image = (repository: string, files: readonly ImageFile[]): Uint8Array => {
    const [, name] = new RegExp(`image: (\\S+/${repository}:\\S+)`).exec(manifest) ?? []
    if (name === undefined) throw new Error(`Flannel's manifest has no image named ${repository}`)
    return busyboxImage(name, { files })
  }
  const archives = [
    image('flannel', [...programFiles(daemon, 'opt/bin/flanneld'), ...iptablesFiles()]),
    image('flannel-cni-plugin', programFiles(plugin, 'flannel')),
  ]
  return { manifest, archives }
}

/** Returns this machine's iptables, with the extensions that it loads from the directory next to libxtables. */
function iptablesFiles(): ImageFile[] {
  const files = programFiles('/usr/sbin/xtables-nft-multi', 'usr/sbin/xtables-nft-multi')
  const library = files.find(({ path }) => path.includes('libxtables'))?.path
  const extensions = join(realpathSync(`/${library}`), '../xtables')
  return [
    ...files,
    ...['iptables', 'iptables-save', 'iptables-restore'].map((name) => ({ path: `usr/sbin/${name}`, target: 'xtables-nft-multi' })),
    ...readdirSync(extensions).map((name) => ({ path: join(extensions, name).slice(1), content: readFileSync(join(extensions, name)) })),
  ]
}
