/** Drills in which names do not resolve. */
import type { Drill, Fault } from '../../drill.js'
import { networkFault, onHosts } from './network-fault.js'
import { editConfig, patchObject } from './system-objects.js'

const findPods = 'kubectl get pods -n kube-system -l k8s-app=kube-dns'
const readLog = 'kubectl logs -n kube-system -l k8s-app=kube-dns'
const restart = 'kubectl rollout restart deployment coredns -n kube-system'

export function corefileFault(change: (text: string) => string): Fault {
  return networkFault({ apply: (context) => editConfig(context, 'coredns', 'Corefile', change), restarts: 'kube-dns' })
}

export const brands: Drill = {
  ...onHosts,
  id: 'brands',
  level: 1,
  title: 'The brand pages cannot find their backend',
  complaint:
    'Every brand page fails with "bad address". Requests to the IP address of the backend work. An administrator changed a cluster setting some days ago, but nothing broke until the pods in kube-system restarted.',
  hints: [
    'Addresses work and names do not. Check the pods that resolve names.',
    'Read the log of a CoreDNS pod.',
    'The log names a line of the Corefile in the ConfigMap coredns.',
  ],
  solution: {
    fault: 'The Corefile misspells the kubernetes plugin, so CoreDNS exits when it starts.',
    find: [findPods, readLog],
    mend: ['Change "kubernets" to "kubernetes": kubectl edit configmap coredns -n kube-system', restart],
  },
  ...corefileFault((text) => text.replace('kubernetes ', 'kubernets ')),
}

export const currencies: Drill = {
  ...onHosts,
  id: 'currencies',
  level: 2,
  title: 'Prices appear in only one currency',
  complaint:
    'The shop cannot reach its currency service by name. The trouble began after a change that was meant to send external lookups to a cache that runs on every host.',
  hints: [
    'Check the pods that resolve names, and read their log.',
    'CoreDNS receives its own queries. Find out where it forwards them.',
    'Inside a pod, 127.0.0.1 is the pod, not the host.',
  ],
  solution: {
    fault: 'The Corefile forwards to 127.0.0.1, which is CoreDNS itself. The loop plugin detects this and stops the server.',
    find: [findPods, readLog, 'kubectl get configmap coredns -n kube-system -o yaml'],
    mend: ['Forward to /etc/resolv.conf: kubectl edit configmap coredns -n kube-system', restart],
  },
  ...corefileFault((text) => text.replace('forward . /etc/resolv.conf', 'forward . 127.0.0.1')),
}

export const wholesale: Drill = {
  ...onHosts,
  id: 'wholesale',
  level: 2,
  title: 'The wholesale portal cannot look up any name',
  complaint:
    'The wholesale portal cannot resolve the name of any Service. All pods in the cluster are ready, and none of them logs an error.',
  hints: [
    "Find the address to which pods send their queries in a pod's /etc/resolv.conf.",
    'That address belongs to a Service. Check its endpoints.',
    'Compare the selector of the Service kube-dns with the labels of the CoreDNS pods.',
  ],
  solution: {
    fault: 'The Service kube-dns selects k8s-app=coredns, but the CoreDNS pods are labeled k8s-app=kube-dns.',
    find: [
      'kubectl get endpointslices -n kube-system',
      'kubectl get service kube-dns -n kube-system -o wide',
      'kubectl get pods -n kube-system --show-labels',
    ],
    mend: ['kubectl set selector service kube-dns k8s-app=kube-dns -n kube-system'],
  },
  ...networkFault({ apply: (context) => patchObject(context, 'services', 'kube-dns', { spec: { selector: { 'k8s-app': 'coredns' } } }) }),
}
