/** Drives a guest's cluster with this machine's kubectl, because each call of an emulated kubectl takes many seconds. */
import assert from 'node:assert/strict'
import { appendFileSync, writeFileSync } from 'node:fs'
import { isReady } from '../../../src/api/conditions.js'
import type { Container, Pod, PodSpec } from '../../../src/api/types/core-v1.js'
import { messageOf } from '../../../src/base/errors.js'
import { retry } from '../../../src/base/poll.js'
import { realClock } from '../../../src/base/real-clock.js'
import { currentCluster, parseKubeconfig } from '../../../src/client/kubeconfig/config.js'
import { must } from '../../support/programs.js'
import type { Guest } from './guest.js'
import { commandTimeoutMs, eventually, timeoutScale } from './waiting.js'

export const testImage = 'localhost/busybox:1'

export class Api {
  readonly #guest: Guest

  private constructor(guest: Guest) {
    this.#guest = guest
  }

  static async connect(guest: Guest, kubeconfig = '/etc/kubernetes/admin.conf'): Promise<Api> {
    const text = await guest.read(kubeconfig)
    const cluster = currentCluster(parseKubeconfig(text, kubeconfig))
    assert(cluster?.value.server, `${kubeconfig} names no server`)
    const port = await guest.forward(new URL(cluster.value.server).host)
    writeFileSync(guest.file('kubeconfig'), text, { mode: 0o600 })
    const api = new Api(guest)
    await api.kubectl(['config', 'set-cluster', cluster.name, `--server=https://127.0.0.1:${port}`, '--tls-server-name=kubernetes'])
    await eventually(() => api.kubectl(['get', '--raw=/readyz']))
    return api
  }

  /** kubectl allows a fixed 10 s for the TLS handshake. No request is sent before that, so it is safe to try again. */
  kubectl(args: readonly string[], input = ''): Promise<string> {
    appendFileSync(this.#guest.file('log'), `${new Date().toISOString()} kubectl ${args.join(' ')}\n`)
    const env = { KUBECONFIG: this.#guest.file('kubeconfig'), KUBECACHEDIR: this.#guest.file('cache') }
    return retry(
      { clock: realClock(), timeoutMs: 0, intervalMs: 0, callsMin: timeoutScale },
      () => must('kubectl', args, { env, input, timeoutMs: commandTimeoutMs }),
      (error) => messageOf(error).includes('TLS handshake timeout'),
    )
  }

  async get<T>(path: string): Promise<T> {
    return JSON.parse(await this.kubectl(['get', `--raw=${path}`])) as T
  }

  /** `container` and `spec` add to a pod that sleeps. */
  async createPod(name: string, node: string, container: Partial<Container> = {}, spec: Partial<PodSpec> = {}): Promise<void> {
    const pod: Pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { app: name } },
      spec: {
        nodeSelector: { 'kubernetes.io/hostname': node },
        tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }],
        terminationGracePeriodSeconds: 1,
        containers: [{ name: 'main', image: testImage, command: ['sleep', 'inf'], ...container }],
        ...spec,
      },
    }
    await this.kubectl(['create', '--raw=/api/v1/namespaces/default/pods', '-f', '-'], JSON.stringify(pod))
  }

  pod(name: string): Promise<Pod> {
    return this.get(`/api/v1/namespaces/default/pods/${name}`)
  }

  untilPod(name: string, isDone: (pod: Pod) => boolean = isReady): Promise<Pod> {
    return eventually(async () => {
      const pod = await this.pod(name)
      assert(isDone(pod), `the pod ${name} still has this status: ${JSON.stringify(pod.status)}`)
      return pod
    })
  }

  async systemPods(): Promise<Pod[]> {
    return (await this.get<{ items: Pod[] }>('/api/v1/namespaces/kube-system/pods')).items
  }

  exec(pod: string, ...command: string[]): Promise<string> {
    return this.kubectl(['exec', pod, '--', ...command])
  }
}
