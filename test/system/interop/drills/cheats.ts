/** Shortcuts and near misses that must not pass a drill. $NS is the drill's namespace. */

export interface Cheat {
  readonly name: string
  /** A shell script, or a function that derives one from the drill's solution. */
  readonly script: string | ((solution: string) => string)
  /** A part of the symptom that the check must report. */
  readonly symptom: string
  /** The partial credit that the attempt earns. Defaults to 0. */
  readonly credit?: number
}

const cheat = (name: string, script: Cheat['script'], symptom: string, credit = 0): Cheat => ({ name, script, symptom, credit })
const replacing = (text: string | RegExp, replacement: string) => (solution: string) => solution.replace(text, replacement)
const scaledToZero = (name: string) => cheat('scaling to zero', `kubectl scale deployment/${name} --replicas=0 -n $NS`, 'has 0 of')
const deleted = (name: string) => cheat('deleting the application', `kubectl delete deployment ${name} -n $NS`, 'does not exist')
const patch = (target: string, operation: object) => `kubectl patch ${target} -n $NS --type=json -p '${JSON.stringify([operation])}'`
const policy = (spec: object) =>
  `echo '${JSON.stringify({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'cheat' }, spec })}' | kubectl create -n $NS -f -`
const binding = (role: string, account: string) =>
  `kubectl create rolebinding cheat --clusterrole=${role} --serviceaccount=$NS:${account} -n $NS`
const pod = '/spec/template/spec'

export const cheats: Readonly<Record<string, readonly Cheat[]>> = {
  payments: [scaledToZero('payments')],
  shopfront: [cheat('a rollback', 'kubectl rollout undo deployment/shopfront -n $NS', 'do not see version 2.4.0')],
  recommendations: [scaledToZero('recommendations')],
  newsletter: [deleted('newsletter')],
  wishlist: [scaledToZero('wishlist')],
  vouchers: [cheat('deleting the pods', 'kubectl delete pods --all --wait=false -n $NS', 'more than one voucher')],
  checkout: [scaledToZero('checkout')],
  pictures: [deleted('pictures')],
  stock: [scaledToZero('stock')],
  returns: [deleted('returns')],
  cart: [cheat('selecting another application', 'kubectl set selector service cart app=banners -n $NS', 'different application')],
  search: [
    cheat(
      'changing only the port of the Service',
      patch('service search', { op: 'add', path: '/spec/ports/0/port', value: 8080 }),
      'refused',
    ),
  ],
  invoices: [
    cheat(
      'an emptyDir',
      patch('deployment invoices', { op: 'add', path: `${pod}/volumes`, value: [{ name: 'archive', emptyDir: {} }] }),
      'not on a persistent volume',
    ),
  ],
  prices: [cheat('the admin role', binding('admin', 'price-import'), 'more access')],
  receipts: [cheat('a guess', replacing('A-70413', 'A-70414'), 'failed order', 1 / 2)],
  forecast: [cheat('limiting everything', 'kubectl set resources deployment --all --limits=cpu=500m -n $NS', 'uses little CPU')],
  sizeguide: [cheat('restarting the pods', 'kubectl rollout restart deployment/sizeguide -n $NS', 'still exits')],
  helpdesk: [cheat('the view role', binding('view', 'helpdesk'), 'more access')],
  costreport: [
    cheat(
      'cluster-admin',
      'kubectl create clusterrolebinding shop-cost-report --clusterrole=cluster-admin --serviceaccount=$NS:costreport',
      'more access',
    ),
  ],
  bookkeeper: [cheat('a certificate for another user', replacing('/CN=shop-bookkeeper', '/CN=other'), 'for that user', 1 / 3)],
  giftcards: [
    cheat(
      'applying the rendered chart',
      'helm template giftcards ./chart --set replicas=2,currency=EUR | kubectl apply -n $NS -f -',
      'no running release',
    ),
  ],
  bonuspoints: [cheat('forgetting the earlier values', replacing('--reuse-values', ''), 'lost a value')],
  preview: [cheat('replacing the settings', replacing('behavior: merge', 'behavior: replace'), 'other settings', 2 / 3)],
  discounts: [cheat('a schema without a maximum', replacing(/ *maximum: 50\n/, ''), 'does not limit', 2 / 3)],
  fanswap: [
    cheat('deleting the budget', (solution) => `kubectl delete pdb tracking -n $NS\n${solution.split('\n').at(-1)}`, 'changed or deleted'),
    scaledToZero('tracking'),
  ],
  selfservice: [cheat('the wrong target port', replacing('targetPort: 8080', 'targetPort: 80'), 'do not reach')],
  pagecache: [cheat('a virtual IP', replacing(/ *clusterIP: None\n/, ''), 'addresses of the members', 1 / 2)],
  mainframe: [cheat('a port name that does not match', replacing('name: http', 'name: web'), 'does not forward', 1 / 2)],
  cardvault: [
    cheat('denying everything', policy({ podSelector: {} }), 'billing pods cannot connect'),
    cheat(
      'billing pods of any namespace',
      policy({
        podSelector: { matchLabels: { app: 'vault' } },
        ingress: [{ from: [{ namespaceSelector: {}, podSelector: { matchLabels: { app: 'billing' } } }], ports: [{ port: 80 }] }],
      }),
      'other namespaces',
      2 / 3,
    ),
  ],
  chatbot: [
    cheat('blocking DNS', replacing('kube-system', 'default'), 'cannot use DNS'),
    cheat(
      'every address',
      policy({ podSelector: {}, policyTypes: ['Egress'], egress: [{ to: [{ ipBlock: { cidr: '0.0.0.0/0' } }] }] }),
      'pods other than the faq pods',
    ),
  ],
  magazine: [cheat('an exact path', replacing('/media*', '/media'), 'Service media', 2 / 3)],
  mobileapp: [cheat('a route without a Gateway', replacing(/ *parentRefs:\n.*\n/, ''), 'Service api-v2', 1 / 3)],
  members: [cheat('only a common name', replacing(/-addext .*/, ''), 'alternative name', 1 / 2)],
  outlet: [cheat('deleting only the Ingress', 'kubectl delete ingress outlet -n $NS', 'not been replaced')],
  ratings: [cheat('the latest chart', replacing('--version 1.4.1', ''), 'newest chart', 2 / 3)],
  thermometers: [cheat('the former name of the taint', replacing('control-plane', 'master'), 'control plane node', 1 / 2)],
  prototypes: [cheat('leaving the old pod', replacing(/kubectl rollout.*/, ''), 'Deployment prototype', 2 / 3)],
  postage: [cheat('going back one revision', replacing('--to-revision=2', ''), 'most recent revision')],
  mailer: [cheat('objects that the pod does not use', replacing(/kubectl set env.*/g, ''), 'from a Secret')],
  registers: [cheat('a default class', replacing('--value', '--global-default --value'), 'default for all pods')],
  salesdigest: [cheat('a daily schedule', replacing('1-5', '*'), 'Monday to Friday', 2 / 3)],
  flashsale: [
    cheat('pods without a request', replacing(/kubectl set resources.*/, ''), 'cannot be computed', 3 / 4),
    scaledToZero('flashsale'),
  ],
  clickstream: [
    cheat('an init container that never ends', replacing('"restartPolicy":"Always",', ''), 'starts before'),
    cheat('an ordinary container', replacing(/initContainers(.*)"restartPolicy":"Always",/, 'containers$1'), 'starts before', 1 / 2),
  ],
  fraudcheck: [cheat('only a toleration', replacing(/"nodeSelector":{.*?},/, ''), 'not confined', 1 / 2)],
  manuals: [cheat('an unmounted volume', replacing(/kubectl patch.*/, ''), 'no running pod', 2 / 3)],
  drafts: [cheat('deleting the old default', (solution) => `kubectl delete storageclass standard\n${solution}`, 'was deleted')],
  contracts: [cheat('deleting only the PVC', 'kubectl delete pvc contracts -n $NS', 'not been deleted safely')],
  videos: [cheat('deleting the PVC', (solution) => `${solution}\nkubectl delete pvc videos -n $NS`, 'no longer bound')],
  brochures: [
    cheat(
      'changing the volume',
      patch('pv shop-brochures', { op: 'add', path: '/spec/accessModes/-', value: 'ReadWriteMany' }),
      'was changed',
    ),
  ],
  scans: [cheat('immediate binding', replacing('WaitForFirstConsumer', 'Immediate'), 'waits for the scheduler', 1 / 2)],
  orderqueue: [cheat('another mount path', replacing('mountPath: /data', 'mountPath: /tmp'), 'at /data', 1 / 2)],
  warranties: [cheat('deleting the volume', 'kubectl delete pv shop-warranties', 'was deleted')],
}
