import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import { demoImage } from '../../manifests/images.js'
import { lookUp, stillRuns } from '../lookup.js'
import { createRunning } from '../objects.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'

const order = 'A-70413'
const logs = {
  web: ['INFO order A-70412 accepted', 'INFO order A-70413 accepted', 'WARN order A-70414 was slow', 'INFO order A-70415 accepted'],
  printer: ['INFO order A-70412 printed', `ERROR order ${order} has no tax rate`, 'INFO order A-70414 printed'],
}
const printing = (name: keyof typeof logs) => ({
  name,
  image: demoImage,
  command: ['sh', '-c', `printf '%s\\n' "$0"; trap 'exit 0' TERM; sleep 86400 & wait`, logs[name].join('\n')],
})

export const receipts: Drill = task({
  id: 'receipts',
  area: 'workloads',
  domain: 'troubleshooting',
  level: 1,
  title: 'Find the order that has no receipt',
  complaint:
    'One customer did not get a receipt. Find the error in the logs of the Deployment receipts. Create a ConfigMap named incident, with the order number under the key order and the name of the container that logged the error under the key container.',
  hints: [
    'The pod has more than one container, and `kubectl logs` shows only the first by default.',
    'Read all of them: kubectl logs deployment/receipts --all-containers --prefix -n drill-receipts',
  ],
  solution: {
    fault: `The container printer logged the error for order ${order}. It is the second container, so its log needs -c or --all-containers.`,
    find: ['kubectl logs deployment/receipts --all-containers --prefix -n drill-receipts | grep ERROR'],
    mend: [sh`kubectl create configmap incident --from-literal=order=${order} --from-literal=container=printer -n drill-receipts`],
  },
  inject: (context) =>
    createRunning(context, {
      name: 'receipts',
      replicas: 1,
      pod: { containers: [printing('web'), printing('printer')] },
      simulate: { 'web.logs': logs.web.join('\n'), 'printer.logs': logs.printer.join('\n') },
    }),
  async evaluate(context) {
    const data = (await lookUp(context, resources.configMaps, 'incident'))?.data
    return {
      goals: [
        [data?.order?.trim() === order, 'ConfigMap incident does not name the failed order'],
        [data?.container?.trim() === 'printer', 'ConfigMap incident does not name the container that logged the error'],
      ],
      rules: [await stillRuns(context, 'receipts', 1)],
    }
  },
})
