/** Decides which image pulls of a host use the gateway's proxy. The host resolves and connects to all other registries itself. */
import { QuorateError } from '../../../base/errors.js'
import type { ImageFile } from '../../images/tar.js'
import { proxySettingsOf } from '../../linux/container-host/https-proxy.js'
import { labSubnets } from './addresses.js'
import type { StoredLab } from './driver.js'
import { containerSettings, type LabState } from './lab-state.js'
import { scriptFile } from './software/files.js'

/** The proxy is not in a drop-in, because its URL can contain a password and systemd shows units to every user. */
export const proxyFile = '/etc/default/containerd-proxy'
const scriptPath = '/usr/local/sbin/quorate-lab-proxy'
const runtimeDirectory = 'containerd-proxy'

/** Matches the names, addresses and ranges of NO_PROXY. Both a shell and systemd read these characters as plain text. */
const noProxyEntry = /^[\w.:*/[\]-]+$/

/** Stores the proxy rules with which the gateway of a lab in containers starts, because a host may later start from another shell. */
export function recordProxy(lab: Pick<StoredLab, 'state' | 'save'>, env: NodeJS.ProcessEnv): void {
  const containers = containerSettings(lab.state)
  const { httpsProxy, noProxy = '' } = proxySettingsOf(env)
  if (lab.state.offline || !(httpsProxy || containers.isProxied)) return
  // If the machine no longer has a proxy, the gateway keeps serving the hosts that are already running.
  lab.save({ containers: { ...containers, isProxied: true, noProxy: httpsProxy ? noProxy : '*' } })
}

/** Returns the NO_PROXY entries of a lab. Hosts in namespaces may have no other outbound access, so the gateway applies the user's. */
export function directTargets({ settings, containers }: Pick<LabState, 'settings' | 'containers'>): string[] {
  const { podSubnet, serviceSubnet } = labSubnets(settings)
  return [podSubnet, serviceSubnet, settings?.dnsDomain ? `.${settings.dnsDomain}` : '', containers?.noProxy ?? '']
    .flatMap((list) => list.split(','))
    .map((entry) => entry.trim())
    .filter((entry) => noProxyEntry.test(entry))
}

/** Returns the content of the proxy file, which is empty without a proxy. `subnet` is the network of the hosts. */
export function proxyEnvironment(proxy: string | undefined, subnet = '10.89.0.0/16', noProxy: readonly string[] = []): string {
  if (!proxy) return ''
  if (/[^!-~]|'/.test(proxy))
    throw new QuorateError('BadUsage', 'cannot use HTTPS_PROXY: it contains a space, a quote or a character that is not printable ASCII', {
      remedy: 'Percent-encode these characters in the URL.',
    })
  return `HTTPS_PROXY='${proxy}'\nNO_PROXY=${directList(subnet, noProxy)}\n`
}

/** Returns the value of NO_PROXY on a host. */
export function directList(subnet: string, noProxy: readonly string[]): string {
  return ['localhost', '127.0.0.0/8', '::1', '.svc', '.cluster.local', subnet, ...noProxy].join(',')
}

/**
 * Takes the proxy file and a hosts file, and writes containerd's variables. systemd prefers an environment file to `Environment=`, so
 * the proxy file alone would override the user's drop-ins. The gateway cannot resolve the names in the hosts file.
 */
export const proxyScript = String.raw`if [ ! -s "$1" ] || [ -n "$HTTPS_PROXY$https_proxy" ]; then exit 0; fi
own=$NO_PROXY
[ -n "$own" ] || own=$no_proxy
names=$(awk '{ sub(/[#\r].*/, ""); for (at = 2; at <= NF; at++) if ($at ~ /^[A-Za-z0-9_.-]+$/) printf ",%s", $at }' "$2")
. "$1"
umask 077
printf "HTTPS_PROXY='%s'\nNO_PROXY='%s'\n" "$HTTPS_PROXY" "$NO_PROXY$names,$own" > "$3"`

export const proxyScriptFile: ImageFile = scriptFile(scriptPath.slice(1), proxyScript)

/** The lines of containerd's unit. systemd removes the directory whenever containerd stops, so the script never sees its own output. */
export const proxyUnitSettings = `RuntimeDirectory=${runtimeDirectory}
ExecStartPre=-${scriptPath} ${proxyFile} /etc/hosts /run/${runtimeDirectory}/environment
EnvironmentFile=-/run/${runtimeDirectory}/environment`

/**
 * A Bash function that prints a proxy file from the variables that the engine has given the container, as Docker does with the proxies in
 * its config.json. It takes the lab's own exceptions.
 */
export const engineProxyFunction = `engine_proxy() {
  local proxy=\${HTTPS_PROXY:-\${https_proxy:-}} exceptions=\${NO_PROXY:-\${no_proxy:-}} loopback='(^|[/@])(localhost|127[.0-9]+|\\[::1])(:[0-9]+)?/?$'
  [ -n "$proxy" ] || return 1
  if [[ $proxy =~ $loopback ]]; then
    echo "Not using the engine's HTTPS_PROXY, because a container cannot reach a loopback address." >&2
    return 1
  fi
  printf "HTTPS_PROXY='%s'\\nNO_PROXY='%s'\\n" "\${proxy//\\'/%27}" "$1,\${exceptions//[\\' ]/}"
}`

const engineProxyFile = '/run/quorate-lab-proxy'

/** A part of a container's boot script, with the exceptions in $DIRECT. The gateway's proxy comes first, and the script then does nothing. */
export const engineProxyScript = String.raw`${engineProxyFunction}
if (umask 077; engine_proxy "$DIRECT" > ${engineProxyFile}); then
  printf '[Service]\nExecStartPre=-${scriptPath} ${engineProxyFile} /etc/hosts /run/${runtimeDirectory}/environment\n' \
    > /run/systemd/system/containerd.service.d/quorate-lab-proxy.conf
fi`
