/**
 * Lets a host and its pods resolve the containers of every network that the host joins. Their queries are addressed to the gateway, which
 * knows only the lab's network. While this relay runs, it takes those queries to the engine's DNS server for the host instead.
 */
const unitName = 'quorate-lab-dns.service'
const table = 'ip quorate-lab-dns'
const rulesFile = '/run/quorate-lab-dns.nft'
/** Port 53 stays free for pods in the host's network. */
const port = 10_153
const dockerServer = '127.0.0.11'

const toRelay = `ip daddr $GATEWAY meta l4proto { tcp, udp } th dport 53 dnat to $IP:${port}`

/** A part of the boot script. It needs the engine's /etc/resolv.conf. */
export const nameRelayScript = String.raw`servers=$(awk '$1 == "nameserver" { printf " --server=%s", $2 }' /etc/resolv.conf)
# Docker's server listens on random ports. Its own rules for them do not survive the "iptables --flush" that follows a reset.
to_docker=$(ss -Hlntu src ${dockerServer} | awk '{ print "ip daddr ${dockerServer} " $1 " dport 53 dnat to " $5 }')
cat > ${rulesFile} << END
table ${table} {
  chain pods {
    type nat hook prerouting priority -110;
    ${toRelay}
  }
  chain host {
    type nat hook output priority -110;
    ${toRelay}
    $to_docker
  }
}
END
mkdir -p /run/systemd/system/multi-user.target.wants
cat > /run/systemd/system/${unitName} << END
[Unit]
Description=DNS relay of a Quorate lab's host

[Service]
Type=forking
ExecStart=dnsmasq --conf-file=/dev/null --pid-file --no-hosts --no-resolv --cache-size=0 --strict-order $servers \
  --bind-interfaces --listen-address=$IP --port=${port}
ExecStartPost=nft --file ${rulesFile}
ExecStopPost=-nft delete table ${table}
END
ln -s ../${unitName} /run/systemd/system/multi-user.target.wants/`
