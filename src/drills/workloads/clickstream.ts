import { initAndRegularContainers } from '../../api/pods/containers.js'
import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import { demoImage } from '../../manifests/images.js'
import { isRunning, lookUp } from '../lookup.js'
import { createRunning } from '../objects.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'

const mount = { name: 'logs', mountPath: '/var/log/shop' }
const command = ['sh', '-c', "trap 'exit 0' TERM; tail -F /var/log/shop/clicks.log & wait"]
const sidecar = { name: 'shipper', image: demoImage, restartPolicy: 'Always', command, volumeMounts: [mount] }

export const clickstream: Drill = task({
  id: 'clickstream',
  area: 'workloads',
  domain: 'workloads',
  level: 2,
  title: 'Add a logging sidecar',
  complaint: `The Deployment clickstream writes to /var/log/shop/clicks.log, where \`kubectl logs\` cannot see it. Add a sidecar container named shipper, with the image ${demoImage}, that follows the file with tail. It must start before the application and keep running alongside it.`,
  hints: [
    'A sidecar that starts first is an init container with restartPolicy: Always.',
    'Containers share files only through a volume that both of them mount.',
  ],
  solution: {
    fault:
      'An init container with restartPolicy: Always runs for the life of the pod. It reads the log from the volume of the application.',
    find: ['kubectl describe deployment clickstream -n drill-clickstream'],
    mend: [
      sh`kubectl patch deployment clickstream -n drill-clickstream -p ${JSON.stringify({ spec: { template: { spec: { initContainers: [sidecar] } } } })}`,
    ],
  },
  inject: (context) =>
    createRunning(context, {
      name: 'clickstream',
      replicas: 1,
      container: {
        command: ['sh', '-c', "trap 'exit 0' TERM; while :; do date >> /var/log/shop/clicks.log; sleep 5 & wait; done"],
        volumeMounts: [mount],
      },
      pod: { volumes: [{ name: mount.name, emptyDir: {} }] },
    }),
  async evaluate(context) {
    const pod = (await lookUp(context, resources.deployments, 'clickstream'))?.spec?.template.spec
    const containers = (await isRunning(context, 'clickstream', 1)) ? initAndRegularContainers(pod) : []
    const shipper = containers.find(({ name }) => name === 'shipper')
    const volume = pod?.containers
      .find(({ name }) => name === 'clickstream')
      ?.volumeMounts?.find(({ mountPath }) => mountPath === mount.mountPath)
    const directory = shipper?.volumeMounts?.find(({ name }) => name === volume?.name)?.mountPath.replace(/\/$/, '')
    const line = [...(shipper?.command ?? []), ...(shipper?.args ?? [])].join(' ')
    return {
      goals: [
        [
          shipper?.restartPolicy === 'Always' && pod?.initContainers?.includes(shipper),
          'no container shipper starts before the application and keeps running',
        ],
        [
          directory !== undefined && line.includes('tail') && line.includes(`${directory}/clicks.log`),
          'no container shipper follows the log file of the application',
        ],
      ],
      rules: [[volume !== undefined, 'the application no longer writes to its log volume']],
    }
  },
})
