/** The files that make containerd an enabled systemd service of a host. */
import { patchContainerdConfig } from '../../../config/layout/containerd-config.js'
import { containerdConfig } from '../../../linux/container-host/containerd.js'
import type { ImageFile } from '../../../images/tar.js'
import { proxyScriptFile, proxyUnitSettings } from '../pull-proxy.js'

/** Other pod networks install their CNI plugins here, and containerd 1 searches only one directory. */
export const pluginDirectory = '/opt/cni/bin'

const socket = '/run/containerd/containerd.sock'
const unitFile = '/etc/systemd/system/containerd.service'

/** A containerd that was installed from a release archive has no unit, so hosts do not rely on the distribution's. */
const unit = `[Unit]
Description=containerd container runtime
After=network.target local-fs.target

[Service]
Type=notify
${proxyUnitSettings}
ExecStart=containerd
Restart=always
RestartSec=5
Delegate=yes
KillMode=process
LimitNOFILE=1048576
TasksMax=infinity
OOMScoreAdjust=-999

[Install]
WantedBy=multi-user.target
`

/** Returns containerd's configuration with the user's patch, which can contain passwords. */
export function containerdConfigFile(systemdCgroups: boolean, canLowerScores: boolean, patch: string | undefined): ImageFile {
  const config = containerdConfig(
    { socket, cniDir: pluginDirectory, cgroups: true, rootless: false, systemdCgroups },
    { overlay: true, ownScore: canLowerScores },
  )
  return { path: 'etc/containerd/config.toml', content: patchContainerdConfig(config, patch), mode: patch ? 0o600 : 0o644 }
}

/** The paths are relative to the host's root. */
export const containerdServiceFiles: readonly ImageFile[] = [
  { path: 'etc/cni/net.d/' },
  { path: 'etc/crictl.yaml', content: `runtime-endpoint: unix://${socket}\n` },
  { path: unitFile.slice(1), content: unit },
  proxyScriptFile,
  { path: 'etc/systemd/system/multi-user.target.wants/containerd.service', target: unitFile },
]
