/** A cluster whose nodes use Docker Engine through cri-dockerd, from `init` to `reset`. The tests depend on their order. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { E2eReport } from '../../../src/e2e/e2e.js'
import { demoImage } from '../../../src/manifests/images.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { busyboxImage } from '../../support/hosts/images.js'
import { isOnPath } from '../../support/programs.js'
import { installDocker, nodes } from './lab.js'

vi.setConfig({ testTimeout: 400_000, hookTimeout: 600_000 })
const soon = { timeout: 150_000, interval: 2_000 }
const socketFlag = '--cri-socket=unix:///var/run/cri-dockerd.sock'
const image = 'localhost/tools:1'

let lab: TestCluster

const ssh = (node: string, script: string): Promise<string> => lab.quorate('ssh', node, '--', script)
const diagnosis = async (): Promise<Diagnosis> => JSON.parse((await lab.tryQuorate('doctor', '-o', 'json')).stdout)

async function start(name: string, container: object, until = 'condition=Ready'): Promise<void> {
  const spec = { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, containers: [{ name, image, ...container }] }
  await lab.kubectl('run', name, `--image=${image}`, `--overrides=${JSON.stringify({ spec })}`)
  await lab.kubectl('wait', `--for=${until}`, `pod/${name}`, '--timeout=100s')
}

async function expectHealthy(): Promise<void> {
  await vi.waitFor(async () => expect(await diagnosis()).toMatchObject({ verdict: 'healthy', causes: [], notChecked: [] }), soon)
}

describe.runIf(isOnPath('cri-dockerd'))('a lab with Docker Engine (needs cri-dockerd)', () => {
  beforeAll(async () => {
    lab = await upCluster('dockerd', '--driver=namespaces', '--offline', '--no-init', '--control-planes=1', '--workers=1')
    await installDocker(lab)
  })
  afterAll(() => lab?.remove())

  it('fails without --cri-socket, because containerd listens too', async () => {
    expect(await ssh('cp-1', 'quorate init phase preflight --ignore-preflight-errors=all 2>&1 || echo failed')).toMatch(
      /multiple CRI endpoints.*--cri-socket.*failed/s,
    )
  })

  it('runs init and join without a registry', async () => {
    expect(await ssh('cp-1', `quorate init --pod-network-cidr=10.244.0.0/16 ${socketFlag} 2>&1`)).not.toMatch(/cannot check|CgroupDriver/)
    const joinCommand = (await ssh('cp-1', 'quorate token create --print-join-command')).trim()
    expect(await ssh('worker-1', `${joinCommand} ${socketFlag} 2>&1`)).toContain('native.cgroupdriver=systemd')
    for (const node of nodes) await ssh(node, 'docker load -i /var/lib/quorate-lab/demo.tar')
    await lab.quorate('kubeconfig', lab.name, '--merge')
    await vi.waitFor(() => lab.kubectl('wait', '--for=condition=Ready', 'nodes,pods', '--all', '-A', '--timeout=30s'), soon)
    expect((await lab.kubectl('get', 'nodes', '-o', 'wide')).match(/docker:\/\//g)).toHaveLength(2)
  })

  it("uses Docker's cgroup driver", async () => {
    const cgroups = (node: string) =>
      ssh(node, 'cat /proc/$(docker inspect -f {{.State.Pid}} $(docker ps -q -f name=k8s_kube-proxy))/cgroup')
    expect(await cgroups('cp-1')).toMatch(/\/kubepods\.slice\/.*\/docker-\w+\.scope/)
    expect(await cgroups('worker-1')).toMatch(/\/kubepods\/\w+\/pod/)
  })

  it("works with the lab's load, status and logs, and with crictl", async () => {
    const archive = join(lab.home, 'tools.tar')
    writeFileSync(archive, busyboxImage(image))
    expect(await lab.quorate('load', archive)).toContain(image)
    for (const node of nodes) expect(await ssh(node, `docker images -q ${image}`)).not.toBe('')
    expect(await lab.quorate('status')).not.toContain('NoContainer')
    expect(await lab.quorate('logs', 'kube-scheduler/cp-1')).toMatch(/^I\d{4} /m)
    const crictl = 'crictl -r unix:///run/cri-dockerd.sock'
    expect(await ssh('cp-1', `${crictl} logs $(${crictl} ps -q --name kube-scheduler) 2>&1`)).toMatch(/^I\d{4} /m)
  })

  it('passes quorate e2e', async () => {
    const { checks }: E2eReport = JSON.parse(await lab.quorate('e2e', '-o', 'json'))
    // A cluster from `init` has no default StorageClass.
    expect(checks.filter(({ status }) => status !== 'passed').map(({ id }) => id)).toEqual(['volume', 'persistence'])
  })

  it('attaches to a container', async () => {
    await start('echo', { command: ['sh', '-c', 'read line; echo "got $line"'], stdin: true, stdinOnce: true })
    expect(await lab.kubectlWith('this\n', 'attach', '-i', '-q', 'echo')).toBe('got this\n')
  })

  it('forwards a port', async () => {
    await start('web', { image: demoImage })
    await ssh('cp-1', 'systemd-run --unit=forward kubectl --kubeconfig=/etc/kubernetes/admin.conf port-forward pod/web 18080:80')
    await vi.waitFor(async () => expect(await ssh('cp-1', 'busybox wget -qO- http://127.0.0.1:18080')).toBe('web\n'), soon)
    await ssh('cp-1', 'systemctl kill forward')
  })

  it('follows a log while Docker rotates it', async () => {
    await start('counter', { command: ['sh', '-c', 'while :; do seq 1000; sleep 1; done'] })
    // Docker's file holds less than a third of that output.
    const output = await lab.kubectl('logs', '--follow', '--limit-bytes=40000', 'counter')
    expect(output).toHaveLength(40_000)
    const numbers = output.split('\n').slice(0, -1).map(Number)
    expect(numbers.slice(1)).toEqual(numbers.slice(0, -1).map((number) => (number % 1000) + 1))
  })

  it('reports the usage of containers', async () => {
    const name = 'counter'
    await vi.waitFor(async () => {
      const metrics = await lab.kubectl('get', '--raw', '/api/v1/nodes/worker-1/proxy/metrics/resource')
      for (const metric of ['container_cpu_usage_seconds_total', 'container_memory_working_set_bytes'])
        expect(Number(new RegExp(`^${metric}{container="${name}".*} (\\S+)`, 'm').exec(metrics)?.[1])).toBeGreaterThan(0)
    }, soon)
  })

  it.each([
    ['absent', { command: ['absent'] }, /executable file not found.*ContainerCannotRun/],
    ['failing', { command: ['sh', '-c', 'echo last words; exit 3'], terminationMessagePolicy: 'FallbackToLogsOnError' }, /"last words\\n"/],
  ])('reports why the container "%s" ended', async (name, container, state) => {
    await start(name, container, 'jsonpath={.status.phase}=Failed')
    expect(await lab.kubectl('get', 'pod', name, '-o', 'jsonpath={.status.containerStatuses[0].state}')).toMatch(state)
  })

  it('gives the doctor nothing to report', async () => {
    await lab.kubectl('delete', 'pods', '--all')
    await expectHealthy()
  })

  it.each(['cri-docker', 'docker'])("recovers from a stopped %s with the doctor's advice", async (service) => {
    await ssh('worker-1', `systemctl stop ${service}.socket ${service}`)
    const [first] = (await diagnosis()).causes
    expect(first?.cause).toContain(`the ${service} service on worker-1 is stopped`)
    const [advice = 'false'] = /systemctl [\w -]+/.exec(first?.commands?.[0] ?? '') ?? []
    await ssh('worker-1', advice)
    await expectHealthy()
  })

  it('keeps the runtime in an upgrade', async () => {
    await ssh('cp-1', 'quorate upgrade apply --yes')
    await ssh('worker-1', 'quorate upgrade node')
    for (const node of nodes) expect(await ssh(node, 'cat /var/lib/kubelet/config.yaml')).toContain('cri-dockerd.sock')
    await start('upgraded', { command: ['sleep', '3600'] })
  })

  it("removes the pods in a reset without the flag, and keeps Docker's other containers", async () => {
    for (const node of nodes.toReversed()) {
      await ssh(node, `docker run --detach --network=none --name=other ${image} sleep 3600`)
      expect(await ssh(node, 'quorate reset --force')).toMatch(/Removed \d+ pods/)
      expect(await ssh(node, "docker ps --all --format '{{.Names}} {{.State}}'")).toBe('other running\n')
    }
  })
})
