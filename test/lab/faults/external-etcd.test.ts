/** Faults of an external etcd cluster, and of the API server's connection to it. */
import { sh } from '../../../src/base/shell-word.js'
import type { DrillContext, Fault } from '../../../src/drills/drill.js'
import { ledger } from '../../../src/drills/hosts/control-plane/api-server.js'
import { restartMs, restore, succeeds } from '../../../src/drills/hosts/control-plane/components.js'
import { etcdctl } from '../../../src/drills/hosts/control-plane/etcd.js'
import { editFile, restoreFiles } from '../../../src/drills/hosts/host-files.js'
import { until } from '../../../src/drills/checks.js'
import { describeLab, testFaults } from './matrix.js'

const members = ['etcd-1', 'etcd-2', 'etcd-3']
const flagsFile = '/etc/etcd/etcd.env'

async function memberFaults(context: DrillContext): Promise<readonly string[]> {
  const isWell = await Promise.all(
    members.map((node) => succeeds(context, node, `${etcdctl} endpoint health && ${etcdctl} member list | grep -c started | grep -x 3`)),
  )
  return members.filter((_, at) => !isWell[at]).map((node) => `${node} is not a healthy member`)
}

function memberFault(inject: (context: DrillContext) => Promise<unknown>, repair?: string): Fault {
  return {
    isClusterWide: true,
    inject: async (context) => void (await inject(context)),
    faults: memberFaults,
    async undo(context) {
      await restoreFiles(context)
      if (repair && (await memberFaults(context)).length > 0) await context.cluster.node('etcd-3').shell(repair)
      await Promise.all(members.map((node) => context.cluster.node(node).shell('systemctl start etcd')))
      await until(context, 'start its members', async () => (await memberFaults(context)).length === 0, restartMs)
      await restore(context, 'kube-apiserver')
    },
  }
}

const stopped = (...nodes: readonly string[]) =>
  memberFault(({ cluster }) => Promise.all(nodes.map((node) => cluster.node(node).shell('systemctl stop etcd'))))

const missingCertificate = memberFault(async (context) => {
  await editFile(context, 'etcd-3', flagsFile, (text) => text.replace('server.crt', 'server.pem'))
  await context.cluster.node('etcd-3').shell('systemctl restart --no-block etcd')
})

const separateCluster = memberFault(async ({ cluster }) => {
  const alone = 's|--initial-cluster=[^ "]*|--initial-cluster=etcd-3=https://10.89.0.53:2380|'
  await cluster
    .node('etcd-3')
    .shell(sh`systemctl stop etcd; rm -rf /var/lib/etcd/member; sed -i ${alone} ${flagsFile}; systemctl start etcd`)
}, 'quorate etcd rejoin --endpoints https://10.89.0.51:2379')

describeLab('external etcd faults', ['--control-planes=1', '--workers=0', '--etcd=external'], (lab) => {
  testFaults(lab, [
    { name: 'a stopped member', fault: stopped('etcd-2'), cause: /^etcd\.service on etcd-2 is stopped$/ },
    { name: 'a lost quorum', fault: stopped('etcd-2', 'etcd-3'), cause: /lost quorum.*etcd-2 is stopped.*etcd-3 is stopped/ },
    {
      name: 'a missing certificate',
      fault: missingCertificate,
      cause: /etcd\.env on etcd-3 sets --cert-file=\S+, but that file does not exist/,
    },
    { name: 'the peer port in --etcd-servers', fault: ledger, cause: /--etcd-servers=.*port for etcd's peers/ },
    { name: 'a member with another cluster ID', fault: separateCluster, cause: /etcd on etcd-3 runs a separate cluster/ },
  ])
})
