import type { Secret } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import type { Drill } from '../drill.js'
import { lookUp } from '../lookup.js'
import { create } from '../objects.js'
import { applyCommand, task } from '../task.js'
import { entranceAt, localName } from './gateway/entrance.js'
import { installGatewayApi, removeGatewayApi } from './gateway/install.js'
import { gatewayObject } from './gateway/objects.js'
import { ingress } from './ingress.js'
import { installIngressClass, removeIngressClass } from './ingress-class.js'
import { createBackends, type Route, reaches } from './routing.js'
import { tlsSecretProblem } from './tls-secret.js'

const name = 'outlet'
const host = 'outlet.example.com'
const secretName = 'outlet-tls'
const wanted: readonly Route[] = [
  { path: '/today', isExact: true, backend: 'deals' },
  { path: '/', backend: 'catalog' },
]

const gateway = gatewayObject('Gateway', name, {
  gatewayClassName: 'shop',
  listeners: [{ name: 'https', protocol: 'HTTPS', port: 443, hostname: host, tls: { certificateRefs: [{ name: secretName }] } }],
})
const httpRoute = gatewayObject('HTTPRoute', name, {
  parentRefs: [{ name }],
  hostnames: [host],
  rules: wanted.map(({ path, isExact, backend }) => ({
    matches: [{ path: { type: isExact ? 'Exact' : 'PathPrefix', value: path } }],
    backendRefs: [{ name: backend, port: 80 }],
  })),
})

async function certificateSecret(nowMs: number): Promise<Secret> {
  const { cert, key } = await createLeaf(await createCa('shop', { nowMs }), {
    commonName: host,
    dnsNames: [host],
    usages: ['server'],
    nowMs,
  })
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: { name: secretName },
    stringData: { 'tls.crt': cert, 'tls.key': key },
  }
}

export const outlet: Drill = task({
  id: name,
  area: 'network',
  domain: 'networking',
  level: 3,
  title: 'Move the outlet from an Ingress to a Gateway',
  complaint:
    'We are retiring our ingress controller. Replace the Ingress outlet with a Gateway of the class shop and an HTTPRoute, both named outlet. They must serve HTTPS on port 443 with the same host, TLS Secret and routing. Then delete the Ingress. The cluster has no Gateway controller, so the check evaluates the rules.',
  hints: [
    'Note the Secret, and the type of each path: kubectl get ingress outlet -o yaml -n drill-outlet',
    'TLS moves to the listener, as tls.certificateRefs. The paths move to the HTTPRoute, where pathType is type and Prefix is PathPrefix.',
  ],
  solution: {
    fault: "The Gateway takes over the Ingress's host and certificate, and the HTTPRoute takes over its paths. One of them is exact.",
    find: ['kubectl get ingress outlet -o yaml -n drill-outlet'],
    mend: [applyCommand('drill-outlet', gateway, httpRoute), 'kubectl delete ingress outlet -n drill-outlet'],
  },
  async inject(context) {
    await installGatewayApi(context)
    await installIngressClass(context)
    await createBackends(context, ['catalog', 'deals'])
    await create(context, await certificateSecret(context.clock.now()), ingress(name, host, wanted, secretName))
  },
  async evaluate(context) {
    const { className, listener, routes, problem } = await entranceAt(context, { name, protocol: 'HTTPS', port: 443, host })
    const secrets = listener?.tls?.certificateRefs?.map((reference) => localName(context, reference, 'Secret'))
    const isListening = className === 'shop' && secrets?.join() === secretName
    const isRouted = (await reaches(context, routes, wanted, 'deals')) && (await reaches(context, routes, wanted, 'catalog'))
    const secretProblem = await tlsSecretProblem(context, secretName, host)
    return {
      goals: [
        [isListening, problem ?? "no Gateway outlet of the class shop serves HTTPS on port 443 with the Ingress's host and Secret"],
        [isRouted, problem ?? 'some requests do not reach the same Service as through the Ingress'],
        [isListening && isRouted && !(await lookUp(context, resources.ingresses, name)), 'the Ingress has not been replaced and deleted'],
      ],
      rules: [[!secretProblem, secretProblem ?? '']],
    }
  },
  async undo(context) {
    await removeIngressClass(context)
    await removeGatewayApi(context)
  },
})
