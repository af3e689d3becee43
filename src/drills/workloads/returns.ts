import { ignoreNotFound } from '../../api/status.js'
import type { ValidatingWebhookConfiguration } from '../../api/types/admissionregistration-v1.js'
import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import type { DrillContext, Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { app, create } from '../objects.js'

const name = 'image-policy.shop.example.com'

/** The webhook matches only the drill's namespace, so that other users of the cluster are not affected. */
const policy = ({ namespace }: DrillContext): ValidatingWebhookConfiguration => ({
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
  domain: 'architecture',
  runsOn: 'any',
  level: 3,
  title: 'The returns page is down',
  complaint:
    'The returns page has been down since we restarted it, and restarting has always helped before! Now it has no pods at all. The security team uninstalled a trial product at about the same time, but surely that is unrelated.',
  hints: [
    'Find out why no pods are created: kubectl events -n drill-returns --types=Warning',
    'The API server calls another service before it admits a pod. Which one?',
    'An uninstalled product can leave cluster-scoped objects behind: kubectl get validatingwebhookconfigurations',
  ],
  solution: {
    fault: `The ValidatingWebhookConfiguration ${name} sends every new pod in the namespace to the Service image-policy, which was uninstalled. With failurePolicy: Fail, the API server rejects a pod when it cannot reach the webhook.`,
    find: ['kubectl events -n drill-returns --types=Warning', 'kubectl get validatingwebhookconfigurations'],
    mend: [sh`kubectl delete validatingwebhookconfiguration ${name}`, 'kubectl rollout restart deployment/returns -n drill-returns'],
  },
  inject: (context) => create(context, policy(context), app({ name: 'returns' })),
  faults: (context) => replicasMissing(context, 'returns', 2),
  undo: async ({ client }) => void (await ignoreNotFound(client.resource(resources.validatingWebhookConfigurations).delete('', name))),
}
