import { dayMs } from '../../../base/duration.js'
import type { DrillContext, Drill } from '../../drill.js'
import { firstCertificate, pki, readCa, readFile, replacePair, servedCertificate } from './credentials.js'
import { notReady, restartCommand, restartPods, restorePods, untilReady } from './restarts.js'

const daysLeft = 9
const daysWanted = 180
/** The CA of each certificate, and the port on which a server presents it. */
const aged = [
  { name: 'apiserver', ca: 'ca', server: 'the API server', port: 6443 },
  { name: 'etcd/server', ca: 'etcd/ca', server: 'etcd', port: 2379 },
  { name: 'apiserver-kubelet-client', ca: 'ca' },
  { name: 'apiserver-etcd-client', ca: 'etcd/ca' },
]

export const anniversary: Drill = {
  id: 'anniversary',
  controlPlane: 'pods',
  area: 'cluster',
  domain: 'architecture',
  runsOn: 'hosts',
  isTask: true,
  level: 1,
  title: "Renew the control plane's certificates",
  complaint: `The shop's cluster turns one year old next week, and monitoring warns that its certificates expire then. On every control plane node, make all of them valid for at least ${daysWanted} more days. The servers must really use the new ones. Keep the CAs.`,
  hints: [
    'List the dates on a control plane node: kubeadm certs check-expiration',
    '`kubeadm certs renew` changes only the files of the node on which it runs.',
    'A component can keep its old certificate until it restarts. To see what the API server presents: openssl s_client -connect 127.0.0.1:6443',
  ],
  solution: {
    fault: `Several certificates on each control plane node expire in ${daysLeft} days.`,
    find: ['quorate ssh cp-1 -- kubeadm certs check-expiration'],
    mend: [
      `On each control plane node, one at a time: kubeadm certs renew all && ${restartCommand('etcd|apiserver|controller-manager|scheduler')}`,
    ],
  },
  isClusterWide: true,
  async inject(context) {
    const { controlPlanes } = context.cluster
    const changes = { nowMs: context.clock.now() - (365 - daysLeft) * dayMs }
    for (const { name, ca } of aged) {
      const issuer = await readCa(context, ca)
      context.notes.set(ca, issuer.cert)
      for (const node of controlPlanes) await replacePair(context, node, name, issuer, changes)
    }
    await restartPods(context, controlPlanes, 'kube-apiserver')
    await untilReady(context, 'kube-apiserver')
  },
  async faults(context) {
    const symptoms = await Promise.all(context.cluster.controlPlanes.flatMap((node) => aged.map((each) => symptomsOf(context, node, each))))
    return [...symptoms.flat(), ...(await notReady(context, 'kube-apiserver'))]
  },
  undo: (context) => restorePods(context, context.cluster.controlPlanes, 'kube-apiserver'),
}

async function symptomsOf(context: DrillContext, node: string, { name, ca, server, port }: (typeof aged)[number]): Promise<string[]> {
  const certificate = port
    ? await servedCertificate(context, node, port)
    : firstCertificate(await readFile(context, node, `${pki}/${name}.crt`))
  const subject = server ? `the certificate that ${server} presents on ${node}` : `${name}.crt on ${node}`
  const issuer = firstCertificate(context.notes.get(ca) ?? '')
  if (!certificate) return [`${subject} cannot be read`]
  if (!issuer || !certificate.verify(issuer.publicKey)) return [`${subject} is not signed by the original CA`]
  const days = Math.floor((Date.parse(certificate.validTo) - context.clock.now()) / dayMs)
  return days < daysWanted ? [`${subject} expires in ${days} days`] : []
}
