import type { ValidatingWebhookConfiguration } from '../../api/types/admissionregistration-v1.js'
import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import type { Bench, Drill } from '../drill.js'
import { orAbsent, replicasMissing } from '../judge.js'
import { app, create } from '../objects.js'

const name = 'image-policy.shop.example.com'

/** Of the drill's own namespace alone: whoever else uses the cluster must not notice. */
const policy = ({ namespace }: Bench): ValidatingWebhookConfiguration => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name },
  webhooks: [
    {
      name,
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Fail',
      timeoutSeconds: 5,
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['pods'], operations: ['CREATE'] }],
      clientConfig: { service: { namespace, name: 'image-policy', path: '/validate' } },
    },
  ],
})

export const returns: Drill = {
  id: 'returns',
  area: 'workloads',
  level: 3,
  title: 'Nobody can send anything back',
  complaint:
    'The page for returns is down since we restarted it. Restarting has always helped! Now it has no pods any more. Security uninstalled a trial product in the same hour, but that cannot have to do with it.',
  hints: [
    'Why are no pods made? kubectl events -n drill-returns --types=Warning',
    'The API server asks somebody else before it takes a pod. Whom?',
    'What was installed for the whole cluster outlives a namespace: kubectl get validatingwebhookconfigurations',
  ],
  solution: {
    fault: `The ValidatingWebhookConfiguration ${name} sends every new pod of the namespace to the Service image-policy, which was uninstalled. With failurePolicy: Fail nobody's answer is a refusal.`,
    find: ['kubectl events -n drill-returns --types=Warning', 'kubectl get validatingwebhookconfigurations'],
    mend: [sh`kubectl delete validatingwebhookconfiguration ${name}`, 'kubectl rollout restart deployment/returns -n drill-returns'],
  },
  inject: (bench) => create(bench, policy(bench), app({ name: 'returns' })),
  faults: (bench) => replicasMissing(bench, 'returns', 2),
  undo: async ({ client }) => void (await orAbsent(client.resource(resources.validatingWebhookConfigurations).delete('', name))),
}
