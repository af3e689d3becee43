import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import type { Drill } from '../drill.js'
import { lookUp } from '../lookup.js'
import { create } from '../objects.js'
import { task } from '../task.js'
import { ingress, ingressClassOf, ingressRoutes } from './ingress.js'
import { installIngressClass, removeIngressClass } from './ingress-class.js'
import { createBackends, type Route, reaches } from './routing.js'
import { tlsSecretProblem } from './tls-secret.js'

const host = 'members.example.com'
const secretName = 'members-tls'
const wanted: readonly Route[] = [{ path: '/', backend: 'members' }]

export const members: Drill = task({
  id: 'members',
  area: 'network',
  domain: 'networking',
  level: 2,
  title: 'Serve the member area over TLS',
  complaint: `The Ingress members serves our login page over plain HTTP. Create a self-signed certificate with the subject alternative name ${host}, and store it in a TLS Secret named ${secretName}. Make the Ingress use it for that host. The cluster has no ingress controller, so the check evaluates the objects.`,
  hints: [
    'Browsers ignore the common name. `openssl req -x509` takes an alternative name with -addext subjectAltName=DNS:NAME.',
    'See `kubectl create secret tls --help` and `kubectl explain ingress.spec.tls`.',
  ],
  solution: {
    fault: 'An Ingress terminates TLS with a Secret in its own namespace. The certificate, spec.tls and the rule must all name the host.',
    find: ['kubectl describe ingress members -n drill-members'],
    mend: [
      sh`openssl req -x509 -newkey rsa:2048 -nodes -keyout members.key -out members.crt -subj /CN=${host} -addext subjectAltName=DNS:${host}`,
      sh`kubectl create secret tls ${secretName} --cert=members.crt --key=members.key -n drill-members`,
      sh`kubectl patch ingress members -n drill-members -p ${JSON.stringify({ spec: { tls: [{ hosts: [host], secretName }] } })}`,
    ],
  },
  async inject(context) {
    await installIngressClass(context)
    await createBackends(context, ['members'])
    await create(context, ingress('members', host, wanted))
  },
  async evaluate(context) {
    const found = await lookUp(context, resources.ingresses, 'members')
    const problem = await tlsSecretProblem(context, secretName, host)
    const entryFor = (name: string) => found?.spec?.tls?.find(({ hosts }) => hosts?.includes(name))
    const isRouted = await reaches(context, await ingressRoutes(context, found, host), wanted, 'members')
    return {
      goals: [
        [!problem, problem ?? ''],
        [
          (entryFor(host) ?? entryFor('*.example.com'))?.secretName === secretName,
          `the Ingress does not use Secret ${secretName} for ${host}`,
        ],
      ],
      rules: [
        [isRouted && ingressClassOf(found) === 'shop', `requests for ${host} no longer reach Service members through the class shop`],
      ],
    }
  },
  undo: removeIngressClass,
})
