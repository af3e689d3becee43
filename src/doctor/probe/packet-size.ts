import { attemptText, hasFailed, tryLargeResponses } from '../../test-pods/attempts.js'
import type { Check, Finding } from '../check.js'
import { PartlyChecked } from '../partly-checked.js'
import { networkSubject } from '../subject.js'
import { nodesText, observed, suspectsOf } from './observations.js'
import type { Probing } from './probing.js'

/** Handshakes and health checks fit in small packets, so a path that drops large ones looks healthy until a response is long. */
export const packetSizeProbe: Check<Probing> = {
  id: 'probe-packet-size',
  area: 'network',
  title: 'nodes between which small packets arrive and full-size ones do not (needs --probe)',
  explanation: {
    reads: 'The results of small and large downloads between temporary pods on different nodes.',
    manually: 'On a host, send another host a packet of the full MTU that must not be fragmented. SIZE is the MTU minus 28.',
    commands: ['ip link', 'ping -M do -s SIZE NODE_IP'],
  },
  async run({ scratch, stations }) {
    if (stations.length < 2) throw new PartlyChecked('test pods run on only one node', [])
    const attempts = await tryLargeResponses(scratch, stations)
    const failed = attempts.filter(hasFailed)
    const suspects = suspectsOf(failed)
    const finding: Finding = {
      ...observed(attempts, attemptText),
      cause: `full-size packets to or from the pods on ${nodesText(suspects)} are lost while small ones arrive, which points to a wrong MTU`,
      about: [],
      because: suspects.map((node) => networkSubject('Traffic', node)),
      remedy:
        "Compare the MTU of the interfaces there with that of the other nodes and of the network between them. The pods' MTU must leave room for the overlay's headers, which take 50 bytes with VXLAN. Check that no firewall drops ICMP.",
    }
    const findings = failed.length > 0 ? [finding] : []
    const untried = stations.length * (stations.length - 1) - attempts.length
    if (untried > 0) throw new PartlyChecked(`even small requests fail on ${untried} of the paths between nodes`, findings)
    return findings
  },
}
