/**
 * Turns a booted host into an empty node, as "Preparing a host" in docs/hosts/deploy.md does. Configuration, services and images are set up
 * only once, so a user's changes to them survive a reboot. Quorate's commands and the proxy setting are refreshed on every call.
 */
import { type ImageFile, tar } from '../../../images/tar.js'
import { imageArchitecture } from '../../../linux/container-host/image-archive.js'
import type { ContainerSettings } from '../lab-state.js'
import { proxyEnvironment, proxyFile } from '../pull-proxy.js'
import { hostArchitecture } from './architecture.js'
import { quorateCommands } from './commands.js'
import { containerdWrapper, linkContainerdWrapper } from './containerd-defaults.js'
import { containerdConfigFile, containerdServiceFiles, pluginDirectory } from './containerd-service.js'
import { type Busybox, demoArchive, pauseArchive } from './demo-image.js'
import { isMountedFunction, stateDirectory, unpackFiles } from './files.js'
import { kernelSettingFiles, kernelSettingsScript } from './kernel-settings.js'
import { preparedMarker, type Survey, surveyHost } from './survey.js'
import type { Target } from './target.js'
import type { HostsFile } from '../../../config/layout/registries.js'

/** The part of the preparation that depends on the distribution. */
export interface HostSoftware {
  readonly commands: readonly ImageFile[]
  /** Whether the kubelet uses the systemd cgroup driver. */
  readonly systemdCgroups: boolean
}

export interface PrepareOptions {
  /** The value of HTTPS_PROXY for containerd. */
  readonly proxy?: string | undefined
  readonly noProxy?: readonly string[]
  readonly registries?: readonly HostsFile[]
  /** The user's changes to containerd's configuration, as TOML. */
  readonly containerdPatch?: string | undefined
  /** Set if the host is a container. */
  readonly containers?: Pick<ContainerSettings, 'architecture' | 'subnet'> | undefined
  /** Whether the host forwards IPv6 in addition to IPv4. */
  readonly ipv6?: boolean
}

const sysctlFile = '/etc/sysctl.d/99-kubernetes.conf'

/** A script that imports the images that every host has. */
export const importBuiltInImages = `for image in pause demo; do ctr --namespace k8s.io images import ${stateDirectory}/$image.tar; done`

/**
 * Reads the files as a tar archive from its standard input, and takes the directory of the machine's CNI plugins as its argument. The
 * plugins are copied, because a pod network's installer cannot overwrite a link whose target its container lacks. One script does all the
 * work, because entering a host is slow.
 */
const script = `
${unpackFiles}
${isMountedFunction}
if cmp -s ${proxyFile}.new ${proxyFile}; then
  rm ${proxyFile}.new
else
  mv ${proxyFile}.new ${proxyFile}
  if [ -e ${preparedMarker} ]; then systemctl try-restart containerd; fi
fi
if [ -e ${preparedMarker} ]; then exit; fi

if ! node --version > /dev/null; then
  echo 'The Node.js of this machine does not run in a host. Use a build from nodejs.org, nvm, conda or your distribution.' >&2
  exit 1
fi
command -v vi > /dev/null || ln -sf "$(command -v busybox)" /usr/local/bin/vi
mkdir -p ${pluginDirectory}
if [ "$1" != ${pluginDirectory} ] && [ -w ${pluginDirectory} ]; then
  staged=$(mktemp -d ${pluginDirectory}/.new-XXXXXX)
  cp "$1"/* "$staged"
  for plugin in "$staged"/*; do
    installed=${pluginDirectory}/\${plugin##*/}
    if [ -e "$installed" ] && is_mounted "$installed"; then rm "$plugin"; fi
  done
  find "$staged" -type f -exec mv -t ${pluginDirectory} {} +
  rmdir "$staged"
fi
${linkContainerdWrapper}
${kernelSettingsScript}
echo 1 > /proc/sys/net/ipv4/ip_forward
if grep -q ipv6 ${sysctlFile}; then echo 1 > /proc/sys/net/ipv6/conf/all/forwarding; fi
if [ -L /etc/systemd/system/multi-user.target.wants/etcd.service ]; then systemctl disable --now etcd; fi
systemctl daemon-reload
if ! systemctl restart containerd; then
  journalctl --unit containerd --lines 10 --output cat >&2
  exit 1
fi
${importBuiltInImages}
: > ${preparedMarker}
`

/** Call it after each boot. If it fails or is interrupted, the next call starts over. */
export async function prepareHost(host: Target, software: HostSoftware, options: PrepareOptions = {}): Promise<void> {
  const newProxySetting = { ...proxySetting(options), path: `${proxyFile.slice(1)}.new` }
  const survey = await surveyHost(host, options.containers ? 'image' : 'machine')
  const files = [...software.commands, newProxySetting, ...(survey ? firstFiles(survey, software, options) : [])]
  await host.must(['sh', '-ec', script, 'prepare', survey?.cniDir ?? pluginDirectory], { stdin: tar(files) })
}

/** Returns the files that the build adds to the compact node image. */
export function compactImageFiles(busybox: Busybox): ImageFile[] {
  return [...quorateCommands, ...commonFiles(busybox, imageArchitecture)]
}

export function proxySetting({ proxy, noProxy, containers }: PrepareOptions): ImageFile {
  return { path: proxyFile.slice(1), content: proxyEnvironment(proxy, containers?.subnet, noProxy), mode: 0o600 }
}

/** Returns the files that the compact node image lacks. A host that boots with them and `proxySetting` does not need `prepareHost`. */
export function clusterFiles(software: HostSoftware, options: PrepareOptions): ImageFile[] {
  // This suits every host: it limits the pods' OOM scores to containerd's own, which is lower than any of them if the host allows that.
  const canLowerScores = false
  return [...settingFiles(canLowerScores, software, options), { path: preparedMarker.slice(1) }]
}

function firstFiles({ busybox, canLowerScores }: Survey, software: HostSoftware, options: PrepareOptions): ImageFile[] {
  return [
    ...commonFiles(busybox, hostArchitecture(options)),
    ...settingFiles(canLowerScores, software, options),
    containerdWrapper(canLowerScores),
    ...kernelSettingFiles,
  ]
}

/** Returns the files that are the same in every cluster. */
function commonFiles(busybox: Busybox, architecture: string): ImageFile[] {
  return [
    ...containerdServiceFiles,
    { path: `${stateDirectory.slice(1)}/pause.tar`, content: pauseArchive(busybox, architecture) },
    { path: `${stateDirectory.slice(1)}/demo.tar`, content: demoArchive(busybox, architecture) },
  ]
}

function settingFiles(canLowerScores: boolean, { systemdCgroups }: HostSoftware, options: PrepareOptions): ImageFile[] {
  const { registries = [], containerdPatch, ipv6 = false } = options
  return [
    containerdConfigFile(systemdCgroups, canLowerScores, containerdPatch),
    ...registries.map(({ path, content }) => ({ path: path.slice(1), content })),
    { path: sysctlFile.slice(1), content: `net.ipv4.ip_forward=1\n${ipv6 ? 'net.ipv6.conf.all.forwarding=1\n' : ''}` },
  ]
}
