import { resources } from '../../client/resources.js'
import { isRunning, lookUp } from '../lookup.js'
import { createRunning } from '../objects.js'
import { task } from '../task.js'
import type { DrillContext, Drill } from '../drill.js'

export const mailer: Drill = task({
  id: 'mailer',
  area: 'workloads',
  domain: 'workloads',
  level: 1,
  title: 'Move the mail settings out of the Deployment',
  complaint:
    'The Deployment mailer has its settings in its pod template. Move SMTP_HOST to a ConfigMap and SMTP_PASSWORD to a Secret. The container must still get both environment variables with the same values.',
  hints: [
    'Show the current values: kubectl set env deployment/mailer --list -n drill-mailer',
    'Create the two objects with --from-literal, then see `kubectl set env --from`.',
  ],
  solution: {
    fault: 'A container can take a variable from a key of a ConfigMap or a Secret, with valueFrom or envFrom.',
    find: ['kubectl set env deployment/mailer --list -n drill-mailer'],
    mend: [
      'kubectl create configmap mailer --from-literal=SMTP_HOST=mail.example.com -n drill-mailer',
      'kubectl create secret generic mailer --from-literal=SMTP_PASSWORD=practice-only -n drill-mailer',
      'kubectl set env deployment/mailer --from=configmap/mailer -n drill-mailer',
      'kubectl set env deployment/mailer --from=secret/mailer -n drill-mailer',
    ],
  },
  inject: (context) =>
    createRunning(context, {
      name: 'mailer',
      replicas: 1,
      container: {
        env: [
          { name: 'SMTP_HOST', value: 'mail.example.com' },
          { name: 'SMTP_PASSWORD', value: 'practice-only' },
        ],
      },
    }),
  async evaluate(context) {
    const isRolledOut = await isRunning(context, 'mailer', 1)
    const host = await valueFrom(context, 'configMap', 'SMTP_HOST')
    const password = Buffer.from((await valueFrom(context, 'secret', 'SMTP_PASSWORD')) ?? '', 'base64').toString()
    return {
      goals: [
        [isRolledOut && host === 'mail.example.com', 'the pod does not get the original SMTP_HOST from a ConfigMap'],
        [isRolledOut && password === 'practice-only', 'the pod does not get the original SMTP_PASSWORD from a Secret'],
      ],
    }
  },
})

/** Returns the stored value of a variable if the container takes it from this kind of object. As in the kubelet, env overrides envFrom. */
async function valueFrom(context: DrillContext, kind: 'configMap' | 'secret', variable: string): Promise<string | undefined> {
  const container = (await lookUp(context, resources.deployments, 'mailer'))?.spec?.template.spec?.containers[0]
  const direct = container?.env?.findLast(({ name }) => name === variable)
  const references = direct
    ? [direct.valueFrom?.[`${kind}KeyRef`]]
    : (container?.envFrom ?? []).map((source) => ({ name: source[`${kind}Ref`]?.name, key: variable }))
  let value: string | undefined
  for (const reference of references) {
    if (!reference?.name) continue
    const source = await (kind === 'secret'
      ? lookUp(context, resources.secrets, reference.name)
      : lookUp(context, resources.configMaps, reference.name))
    value = source?.data?.[reference.key] ?? value
  }
  return value
}
