/** Checks that a cluster on stock hosts works, especially where a distribution's defaults have broken it before. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { busyboxImage } from '../../support/hosts/images.js'
import { controlPlanes, type Lab, nodes, worker } from './lab.js'

const image = 'localhost/busybox:1'
const env = { KUBECONFIG: '/etc/kubernetes/admin.conf' }
const patienceMs = 180_000

export const checks: Readonly<Record<string, (lab: Lab) => Promise<void>>> = {
  async 'all nodes are Ready'(lab) {
    await kubectl(lab, `wait --for=condition=Ready --timeout=180s ${nodes.map((node) => `node/${node}`).join(' ')}`)
  },

  async 'CoreDNS runs without a loop while systemd-resolved is on'(lab) {
    for (const node of nodes) await lab.shell(node, 'systemctl is-active systemd-resolved; grep "^nameserver 127.0.0.53" /etc/resolv.conf')
    await kubectl(lab, 'rollout status deployment/coredns -n kube-system --timeout=180s')
    assert.doesNotMatch(await kubectl(lab, 'logs -n kube-system -l k8s-app=kube-dns --tail=-1'), /loop/i)
  },

  async 'a pod reaches a Service on another node by name'(lab) {
    const input = busyboxImage(image)
    for (const node of ['cp-2', worker]) await lab.shell(node, 'ctr -n k8s.io images import -', { input })
    await createPod(lab, 'web', worker, 'echo hello > /tmp/index.html; exec httpd -f -p 8080 -h /tmp')
    await createPod(lab, 'client', 'cp-2', 'exec sleep 3600')
    await kubectl(lab, 'expose pod web --port=80 --target-port=8080')
    await kubectl(lab, 'wait --for=condition=Ready --timeout=180s pod/web pod/client')
    await reachService(lab)
  },

  async "a pod's memory limit is enforced"(lab) {
    await createPod(lab, 'hungry', worker, 'exec dd if=/dev/zero of=/dev/null bs=200M count=1')
    await kubectl(lab, "wait --for='jsonpath={.status.containerStatuses[0].state.terminated.reason}=OOMKilled' --timeout=180s pod/hungry")
    // If the kubelet and the runtime used different cgroup drivers, the container would be outside the pod's cgroup.
    const uid = await kubectl(lab, "get pod web -o 'jsonpath={.metadata.uid}'")
    const limit = `group=$(grep -E '^[0-9]+:memory:' "/proc/$(pgrep -x httpd)/cgroup" || cat "/proc/$(pgrep -x httpd)/cgroup")
      pod=$(dirname "\${group#*:*:}")
      echo "$pod"
      cat "/sys/fs/cgroup/memory$pod/memory.limit_in_bytes" || cat "/sys/fs/cgroup$pod/memory.max"`
    assert.match(await lab.shell(worker, limit), new RegExp(`pod${uid.replaceAll('-', '[-_]')}.*\\n${64 * 2 ** 20}\\n`))
  },

  async 'no component has restarted'(lab) {
    const restarts = await kubectl(lab, 'get pods -n kube-system --no-headers -o custom-columns=:.metadata.name,:..restartCount')
    assert.doesNotMatch(restarts, / [1-9]\d*$/m)
  },

  async 'the API and DNS survive the loss of the control plane node that holds the virtual IP'(lab) {
    const addresses = await Promise.all(controlPlanes.map((node) => lab.shell(node, 'ip address')))
    const holder = controlPlanes.find((_, at) => addresses[at]?.includes(' 10.89.0.5/'))
    assert(holder, 'no node holds the virtual IP')
    await lab.kill(holder)
    const survivor = holder === 'cp-1' ? 'cp-3' : 'cp-1'
    const write = 'kubectl --server=https://10.89.0.5:6443 --request-timeout=5s annotate --overwrite pod web survived=yes'
    await retry(() => lab.shell(survivor, write, { env }))
    await reachService(lab, survivor, 'web')
  },
}

function kubectl(lab: Lab, args: string, node: string = 'cp-1'): Promise<string> {
  return lab.shell(node, `kubectl ${args}`, { env })
}

async function createPod(lab: Lab, name: string, nodeName: string, script: string): Promise<void> {
  const containers = [{ name, image, command: ['sh', '-c', script], resources: { limits: { memory: '64Mi' } } }]
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { name } },
    spec: { nodeName, restartPolicy: 'Never', containers },
  }
  await lab.shell('cp-1', 'kubectl create -f -', { env, input: JSON.stringify(pod) })
}

async function reachService(lab: Lab, node = 'cp-1', pod = 'client'): Promise<void> {
  assert.equal(await retry(() => kubectl(lab, `exec ${pod} -- timeout 5 wget -qO- http://web.default`, node)), 'hello\n')
}

async function retry(attempt: () => Promise<string>): Promise<string> {
  const endMs = Date.now() + patienceMs
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (Date.now() > endMs || (error as Error).name === 'AbortError') throw error
      await sleep(1000)
    }
  }
}
