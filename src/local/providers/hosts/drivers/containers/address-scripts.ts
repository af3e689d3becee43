/** The parts of the boot scripts that give a container its addresses. See network.ts. */
import { kubeletFlagsPath } from '../../../../../adm/service/kubelet-service.js'
import { findInterface } from '../../addresses.js'
import { stateDirectory } from '../../software/files.js'
import { inBackground } from './background.js'
import { internalPrefix } from './subnet-choice.js'

/**
 * The engine's machine masquerades the packets of the network that has taken a lab's subnet, even if they only cross another bridge. etcd
 * would reject such a peer, so the lab's addresses have another prefix between its containers. Only the hooks of the device
 * come after ARP. Kernels before 5.16 lack one of them, and a single node works without the rules.
 */
const disguise = `subnet=\${IP%.*}.0/24
  disguised=${internalPrefix}.\${subnet#*.*.}
  prefix=\${IP%.*.*}
  nft --file - << END || true
table netdev quorate-lab-subnet
delete table netdev quorate-lab-subnet
table netdev quorate-lab-subnet {
  chain outgoing {
    type filter hook egress device "$interface" priority 0;
    ip saddr $subnet ip saddr set ip saddr & 0.0.255.255 | ${internalPrefix}.0.0
    ip daddr $subnet ip daddr set ip daddr & 0.0.255.255 | ${internalPrefix}.0.0
  }
  chain incoming {
    type filter hook ingress device "$interface" priority 0;
    ip saddr $disguised ip saddr set ip saddr & 0.0.255.255 | $prefix.0.0
    ip daddr $disguised ip daddr set ip daddr & 0.0.255.255 | $prefix.0.0
  }
}
END`

/** Sets $interface, $engine_ip, and $node_ip to the interface's first IPv4 address, which programs choose. */
export const addressesScript = `${findInterface('RANGE')}
read -r _ _ assigned _ <<< "$(ip -4 -brief address show dev "$interface")"
engine_ip=\${assigned%/*}
node_ip=$engine_ip
if [ -z "$HAS_LAB_SUBNET" ]; then
  ip address add "$IP/24" dev "$interface"
elif [ "$engine_ip" != "$IP" ]; then
  # The engine grants no fixed address in another program's network, and forgets it when the container leaves the network.
  route=$(ip -4 route show default)
  ip address delete "$assigned" dev "$interface"
  ip address add "$IP/\${assigned#*/}" dev "$interface"
  ip address add "$assigned" dev "$interface"
  ip route replace $route
  node_ip=$IP
fi
if [ -n "$HAS_LOST_SUBNET" ]; then
  ${disguise}
fi
ip link set "$interface" address "$MAC"
if [ -n "$IPV6" ]; then ip address replace "$IPV6/64" dev "$interface" nodad; fi`

/**
 * A Bash function that takes a directory with a CA, and an address or a name. It signs the API server's certificate again if that lacks it.
 * The key, the dates and the other names stay. OpenSSL 3.0 lets a CA sign only a certificate that is self-signed.
 */
export const coverAddressFunction = String.raw`cover_address() (
  cd "$1" 2> /dev/null && [ -e apiserver.crt ] && [ -e ca.key ] || exit 0
  if [[ $2 =~ ^[0-9.]+$ ]]; then check=-checkip type=IP; else check=-checkhost type=DNS; fi
  [[ $(openssl x509 -in apiserver.crt -noout $check "$2" || true) == *NOT* ]] || exit 0
  names=$(openssl x509 -in apiserver.crt -noout -ext subjectAltName | sed -n '2s/IP Address:/IP:/gp') &&
    openssl x509 -in apiserver.crt -signkey apiserver.key -preserve_dates -extfile <(echo authorityKeyIdentifier=none) |
    openssl x509 -CA ca.crt -CAkey ca.key -set_serial "0x$(openssl rand -hex 8)" -preserve_dates \
      -extfile <(echo "subjectAltName=$names,$type:$2"; echo authorityKeyIdentifier=keyid) -out apiserver.crt.new &&
    chmod --reference=apiserver.crt apiserver.crt.new && mv apiserver.crt.new apiserver.crt
)`

/** A Bash function that takes two addresses and files. It changes the value of the last flag with which a component announces the first. */
export const moveFlagsFunction = String.raw`move_flags() {
  local former=$1 address=$2 file last
  shift 2
  for file; do
    last=$(grep -snE -- '--(node-ip|advertise-address)=' "$file" | tail -n 1 | cut -d : -f 1)
    [ -z "$last" ] || sed -i -E "$last s/(--(node-ip|advertise-address)=([0-9a-f:]+,)?)$former\b/\1$address/" "$file"
  done
}`

/** This file has the node's address of the last boot. A node without it has only had its address in the lab's subnet. */
export const addressFile = `${stateDirectory}/node-address`

/** Runs after `addressesScript`, and sets $former to the node's previous address. A host whose files the user has broken must still boot. */
export const followAddressScript = String.raw`${coverAddressFunction}
${moveFlagsFunction}
former=$IP
[ ! -s ${addressFile} ] || former=$(< ${addressFile})
if [ "$former" != "$node_ip" ]; then
  move_flags "$former" "$node_ip" ${kubeletFlagsPath} /etc/kubernetes/manifests/kube-apiserver.yaml || true
  mountpoint -q /etc/hosts || sed -i "s/^[0-9.]* \($HOSTNAME # quorate\)$/$node_ip \1/" /etc/hosts || true
  mkdir -p ${stateDirectory} && echo "$node_ip" > ${addressFile} || true
fi
if [ "$engine_ip" != "$IP" ]; then cover_address /etc/kubernetes/pki "$engine_ip" || true; fi
for name in $API_NAMES; do cover_address /etc/kubernetes/pki "$name" || true; done`

/** A restored lab's objects have its new addresses long before this time. */
const formerAddressesSeconds = 300

/**
 * Runs after `followAddressScript`. The objects of a restored lab name the old addresses for a while. They must lead to its own nodes, and
 * not to the lab that was saved.
 */
export const formerAddressesScript = `if [ "$former" != "$node_ip" ]; then
  former_addresses() {
    while read -r old owner && [ -n "$old" ]; do
      if [ "$owner" = "$IP" ]; then ip address "$1" "$old/32" dev lo; else ip route "$1" "$old" via "$owner"; fi || true
    done <<< "$FORMER_ADDRESSES"
  }
  former_addresses add
  # In kind's network, the engine can give such an address to another container later.
  if [ -n "$HAS_SECOND_NETWORK" ]; then
    ${inBackground(`sleep ${formerAddressesSeconds}; former_addresses delete`)}
  fi
fi`
