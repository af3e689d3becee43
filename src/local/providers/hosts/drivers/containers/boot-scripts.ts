/** The first processes of a lab's containers. They run again when the engine restarts, so they need nothing from this machine. */
import { shellWord } from '../../../../../base/shell-word.js'
import { peersText, systemPath } from '../../../../command-host.js'
import { familiesOf } from '../../../../config/layout/subnets.js'
import type { ImageFile } from '../../../../images/tar.js'
import { shareClaimsScript } from '../../../../linux/mounted-claims.js'
import { cgroupV1Arguments, maskUnits } from '../../../../linux/namespaces/boot-script.js'
import type { Addresses } from '../../../../linux/namespaces/fabric.js'
import { addressesEndingIn, gatewayAddresses, hostAddresses } from '../../addresses.js'
import { containerSettings, kindNodeName, type LabHost, type LabState } from '../../lab-state.js'
import { directList, directTargets, engineProxyScript } from '../../pull-proxy.js'
import { borrowed } from '../../software/programs.js'
import { addressesScript, followAddressScript, formerAddressesScript } from './address-scripts.js'
import { waitScript } from './hold.js'
import { balancerName } from './internal-api.js'
import { nameRelayScript } from './name-relay.js'
import { loadRules } from './partitions.js'
import { onReconnection } from './reconnection.js'
import { bootFile, copyCommand, installedMarker, labDirectory } from './root-copy.js'
import { isInternal, overlaps } from './subnet-choice.js'

/** The properties of the engine's network that a boot depends on. */
export interface NetworkFacts {
  /** The network's IPv4 subnet. */
  readonly range: string
  /** The engine's own IPv4 address in the network, if it reports one. */
  readonly router: string | undefined
  /** Whether the lab's subnet is a part of the network. */
  readonly hasLabSubnet: boolean
  /** The addresses of unrelated containers in the lab's second network, such as a registry. */
  readonly others?: readonly string[]
}

export const partitionFile = `${labDirectory}/partition.nft`
/** An archive that a host unpacks at its first boot. Files that the engine copies in would count as the image's, and never be saved. */
export const firstFilesArchive = `${labDirectory}/first-files.tar`
const formerAddressesPath = `${labDirectory}/former-addresses`
export const gatewayFile = `${labDirectory}/gateway.json`

/** The rest of /proc/sys belongs to the engine's machine, and stays read-only. */
const kernel = `mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,rw /proc/sys/net
cat /proc/sys/kernel/random/uuid > /run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
if [ -e /proc/swaps ]; then
  head -n 1 /proc/swaps > /run/swaps
  mount --bind -o ro /run/swaps /proc/swaps
fi
mkdir -p /dev/net /lib/modules /run/systemd/journald.conf.d
device() { [ -e "/dev/$2" ] || mknod -m "$1" "/dev/$2" "$3" "$4" "$5"; }
device 666 fuse c 10 229; device 666 net/tun c 10 200; device 660 loop-control c 10 237; device 644 kmsg c 1 11
# The kernel's log is that of the engine's machine.
printf '[Journal]\\nReadKMsg=no\\n' > /run/systemd/journald.conf.d/quorate-lab.conf
for each in {0..15}; do device 660 "loop$each" b 7 "$each"; done
# Services need br_netfilter, which recent engines do not load. The kernel loads it when a rule first uses this match.
[ -d /proc/sys/net/bridge ] || unshare --net iptables --append FORWARD --match physdev --physdev-is-bridged || true`

const cgroups = `systemd_arguments=
for point in $(findmnt --raw --noheadings --output TARGET --submounts /sys/fs/cgroup); do mount -o remount,bind,rw "$point"; done
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  # A group with processes cannot pass controllers on. Until it does, "exec" starts its commands in this group.
  mkdir -p /sys/fs/cgroup/init.scope
  controllers=$(sed -E 's/[^ ]+/+&/g' /sys/fs/cgroup/cgroup.controllers)
  delegate() {
    for pid in $(< /sys/fs/cgroup/cgroup.procs); do echo "$pid" > /sys/fs/cgroup/init.scope/cgroup.procs || true; done
    echo "$controllers" > /sys/fs/cgroup/cgroup.subtree_control
  }
  # A command that is still starting is outside this PID namespace, and cannot be moved yet.
  for _ in {1..300}; do
    if delegate 2> /dev/null; then break; fi
    sleep 0.1
  done
  # If all attempts have failed, this one prints the error and ends the boot.
  delegate
else
  systemd_arguments='${cgroupV1Arguments}'
fi`

/** The engine rewrites these files at each start. Its DNS server has a loopback address, which pods cannot use, so the gateway relays. */
const engineFiles = ['/etc/hosts', '/etc/hostname', '/etc/resolv.conf']

const files = String.raw`[ -n "$HAS_OWN_SEARCH" ] || SEARCH=$(sed -n 's/^search *//p' /etc/resolv.conf || true)
for file in $ENGINE_FILES; do umount "$file" || true; done
[ -e ${installedMarker} ] || ${copyCommand} restore
if [ ! -e ${installedMarker} ]; then
  if ! mountpoint -q /etc/machine-id; then
    rm -f /etc/machine-id
    tr -d - < /run/boot_id > /etc/machine-id
  fi
  for file in $ENGINE_FILES; do
    case $file in
      /etc/hostname) echo "$HOSTNAME" ;;
      /etc/hosts) printf '127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n%s' "$PEERS" ;;
      /etc/resolv.conf) echo "nameserver $GATEWAY"; [ -z "$SEARCH" ] || echo "search $SEARCH" ;;
    esac > "$file"
    chmod 644 "$file"
  done
  mkdir -p /var/log/journal /var/log/pods
  [ ! -e ${firstFilesArchive} ] || tar -x -m -f ${firstFilesArchive} -C /
  : > ${installedMarker}
  rm -f ${firstFilesArchive}
fi
${copyCommand} enable`

/** The kubelet and `init` take a node's address from the default route, which the engine may have given to another network. */
const routes = `if [ -n "$OFFLINE" ]; then
  while ip -4 route delete default || ip -6 route delete default; do :; done 2> /dev/null
  ip route add default via "$GATEWAY"
elif [ -n "$ROUTER" ] && [ "$(ip -4 route show default | wc -l)" != "$(ip -4 route show default dev "$interface" | wc -l)" ]; then
  ip -4 route flush exact 0/0
  # The metric leaves room for the route that the engine adds when the host leaves the other network.
  ip route add default via "$ROUTER" metric 1
fi
if [ -n "$IPV6" ] && [ -z "$(ip -6 route show default)" ]; then ip -6 route add default via "$ROUTER6"; fi
# A cloud serves the credentials of the engine's machine at this address.
ip route replace unreachable 169.254.169.254
${loadRules(partitionFile)}`

/** The engine masks parts of /proc and /sys. A pod in a user namespace can mount them only if its host has an unmasked copy. */
const unmasked = `mkdir -m 700 /run/unmasked
for type in proc sysfs; do mount --mkdir -t "$type" "$type" "/run/unmasked/$type"; done`

/** In a shutdown, the kubelet finishes the container starts that it has begun. containerd would otherwise exit in the middle of them. */
const unitOrder = String.raw`mkdir -p /run/systemd/system/containerd.service.d
printf '[Unit]\nBefore=kubelet.service\n' > /run/systemd/system/containerd.service.d/quorate-lab-order.conf`

const hostScript = `[ "$(uname -n)" = "$HOSTNAME" ] || hostname "$HOSTNAME"
${kernel}
${unmasked}
${cgroups}
(${maskUnits}) &
masking=$!
if [ -n "$RELAYS_NAMES" ]; then
${nameRelayScript}
fi
${unitOrder}
${waitScript}
${files}
${shareClaimsScript}
configure_interface() {
${addressesScript}
${followAddressScript}
${routes}
}
configure_interface
FORMER_ADDRESSES=$(< ${formerAddressesPath})
${formerAddressesScript}
${onReconnection('configure_interface; [ "$former" = "$node_ip" ] || systemctl try-restart --no-block kubelet')}
[ -n "$OFFLINE" ] || { ${engineProxyScript}; }
wait $masking
mount --make-rshared /
exec env -i container=quorate PATH="$PATH" SYSTEMD_COLORS=0 /lib/systemd/systemd --unit=multi-user.target $systemd_arguments`

/** The hosts of an offline lab route through the gateway, which rejects their packets. */
const gatewayScript = `${addressesScript}
${onReconnection(addressesScript)}
if [ -n "$OFFLINE" ]; then
  ip rule add not iif lo unreachable
else
  dnsmasq --conf-file=/dev/null --no-hosts --cache-size=0 --bind-interfaces --listen-address="$IP"
fi
exec ${borrowed.node} ${borrowed.package}/bin/quorate.js "$COMMAND" --config ${gatewayFile}`

/** Returns Bash commands that wait up to five seconds for a socket. Polling through the engine would cost far more. */
export function untilSocket(path: string): string {
  return `for _ in {1..100}; do [ -S ${path} ] && break; sleep 0.05; done; [ -S ${path} ]`
}

export function hasIpv6({ settings }: LabState): boolean {
  return familiesOf(settings).includes('IPv6')
}

/** Returns the script that a host runs at each start. */
export function hostBootScript(state: LabState, entry: LabHost, network: NetworkFacts): ImageFile {
  const { dnsSearch } = state.settings ?? {}
  const { secondNetwork } = containerSettings(state)
  const notMounted = engineFiles.filter((file) => !entry.settings?.mounts?.some(({ target }) => target === file))
  return bootScript(hostScript, state, network, hostAddresses(state, entry), {
    HOSTNAME: entry.name,
    // The engine forwards the published ports through the network to which it has given the default route.
    ROUTER: secondNetwork ? '' : (network.router ?? ''),
    HAS_SECOND_NETWORK: secondNetwork ? 'yes' : '',
    API_NAMES: secondNetwork ? `${kindNodeName(state.name, entry)} ${balancerName(state)}` : '',
    HAS_OWN_SEARCH: dnsSearch || state.offline ? 'yes' : '',
    SEARCH: dnsSearch?.join(' ') ?? '',
    DIRECT: directList(containerSettings(state).subnet, [network.range, ...directTargets({ settings: state.settings })]),
    PEERS: peersText([entry, ...state.hosts].map((host) => ({ name: host.name, ip: hostAddresses(state, host).ip }))),
    ENGINE_FILES: notMounted.join(' '),
    RELAYS_NAMES: !state.offline && notMounted.includes('/etc/resolv.conf') ? 'yes' : '',
  })
}

/**
 * Returns a file with a line for each address that a host of a restored lab had in another network, and the host's address in the lab's
 * subnet. The boot script reads it late, because a held host starts before those addresses are known.
 */
export function formerAddressesFile(state: LabState, { range, others = [] }: NetworkFacts): ImageFile {
  const { restored, subnet } = containerSettings(state)
  const lines = state.hosts.flatMap((host) => {
    const former = restored?.formerAddresses[host.name]
    const isElsewhere = former !== undefined && !others.includes(former) && ![range, subnet].some((cidr) => overlaps(cidr, `${former}/32`))
    return isElsewhere ? `${former} ${hostAddresses(state, host).ip}` : []
  })
  return { path: formerAddressesPath, content: lines.join('\n') }
}

export function gatewayBootScript(state: LabState, network: NetworkFacts): ImageFile {
  // The image of another lab may be older than the gateway's own bundle.
  const { compact } = state.settings ?? {}
  return bootScript(gatewayScript, state, network, gatewayAddresses(state), { COMMAND: compact ? 'lab-gateway' : 'machine' })
}

function bootScript(
  script: string,
  state: LabState,
  { range, hasLabSubnet }: NetworkFacts,
  { ip, ipv6, mac }: Addresses,
  additional: Record<string, string>,
): ImageFile {
  const gateway = gatewayAddresses(state)
  const variables = Object.entries({
    PATH: systemPath,
    RANGE: range,
    HAS_LAB_SUBNET: hasLabSubnet ? 'yes' : '',
    HAS_LOST_SUBNET: hasLabSubnet || isInternal(containerSettings(state).subnet) ? '' : 'yes',
    IP: ip,
    MAC: mac,
    IPV6: hasIpv6(state) ? ipv6 : '',
    GATEWAY: gateway.ip,
    ROUTER6: (state.offline ? gateway : addressesEndingIn(state, 1)).ipv6,
    OFFLINE: state.offline ? 'yes' : '',
    ...additional,
  }).map(([name, value]) => `${name}=${shellWord(value)}`)
  return { path: bootFile, content: ['set -eu', 'umask 022', ...variables, script, ''].join('\n') }
}
