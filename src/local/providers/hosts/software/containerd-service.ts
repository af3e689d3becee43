/** The files that make containerd an enabled systemd service of a host. */
import { QuorateError } from '../../../../base/errors.js'
import { containerdConfig } from '../../../linux/container-host/containerd.js'
import type { ImageFile } from '../../../images/tar.js'

/** The proxy is not in a drop-in, because its URL can contain a password and systemd shows units to every user. */
export const proxyFile = '/etc/default/containerd-proxy'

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
EnvironmentFile=-${proxyFile}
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

/** The loopback addresses, and the default networks and names of hosts, pods and Services. */
const noProxy = 'localhost,127.0.0.0/8,::1,10.89.0.0/16,10.244.0.0/16,10.96.0.0/12,.svc,.cluster.local'

/** Returns the files, with paths relative to the host's root. */
export function containerdFiles(systemdCgroups: boolean, canLowerScores: boolean): ImageFile[] {
  const config = containerdConfig(
    { socket, cniDir: pluginDirectory, cgroups: true, rootless: false, unprivilegedPorts: true, systemdCgroups },
    { overlay: true, ownScore: canLowerScores },
  )
  return [
    { path: 'etc/containerd/config.toml', content: config },
    { path: 'etc/cni/net.d/' },
    { path: 'etc/crictl.yaml', content: `runtime-endpoint: unix://${socket}\n` },
    { path: unitFile.slice(1), content: unit },
    { path: 'etc/systemd/system/multi-user.target.wants/containerd.service', target: unitFile },
  ]
}

/** Returns the content of the proxy file, which is empty without a proxy. `subnet` is the lab's network in a container engine. */
export function proxyEnvironment(proxy: string | undefined, subnet?: string): string {
  if (!proxy) return ''
  if (/[^!-~]|'/.test(proxy))
    throw new QuorateError('BadUsage', 'cannot use HTTPS_PROXY: it contains a space, a quote or a character that is not printable ASCII', {
      remedy: 'Percent-encode these characters in the URL.',
    })
  return `HTTPS_PROXY='${proxy}'\nNO_PROXY=${noProxy}${subnet ? `,${subnet}` : ''}\n`
}
