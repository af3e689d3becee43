import { readLog } from '../../test-pods/exec.js'
import { runInPod } from '../../test-pods/test-pods.js'
import { type E2eCheck, eventually, requirePrograms } from '../check.js'

const logMs = 10_000

export const pod: E2eCheck = {
  id: 'pod',
  area: 'scheduling',
  async run(context) {
    if (context.nodes.length === 0) throw new Error('no node can run test pods: none is Ready, schedulable and free of taints')
    const { spec } = await context.pod()
    return `a pod was scheduled to ${spec?.nodeName} and became ready`
  },
}

export const logs: E2eCheck = {
  id: 'logs',
  area: 'kubelet',
  needs: ['pod'],
  async run(context) {
    requirePrograms(context)
    const running = await context.pod()
    await eventually(context, logMs, async () =>
      (await readLog(context.client, running)).includes(context.namespace) ? undefined : "the pod's log lacks the line that it printed",
    )
    return "the pod's log has the line that it printed"
  },
}

export const exec: E2eCheck = {
  id: 'exec',
  area: 'kubelet',
  needs: ['pod'],
  async run(context) {
    requirePrograms(context)
    const { exitCode, output } = await runInPod(context, await context.pod(), 'sh', '-c', 'echo $((6 * 7)); exit 3')
    if (output.trim() !== '42' || exitCode !== 3)
      throw new Error(`a command that prints 42 and exits with 3 printed ${JSON.stringify(output)} and exited with ${exitCode}`)
    return 'a command ran in the pod and returned its output and exit code'
  },
}
