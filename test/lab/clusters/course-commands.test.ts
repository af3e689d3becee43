/** Commands as kubernetes.io and CKA courses write them, on a node of a lab. */
import { expect, it, vi } from 'vitest'
import { demoImage } from '../../../src/manifests/images.js'
import { describeLab, isUpstream, soon, untilHealthy } from '../faults/matrix.js'

describeLab('the commands of courses', ['--control-planes=1', '--workers=1'], (lab) => {
  const run = (line: string, node = 'cp-1') => lab().quorate('ssh', node, '--', line)
  const inSystemPod = (pod: string, line: string) => run(`kubectl exec -n kube-system ${pod} -- ${line}`)
  const fetches = (address: string, pod: string, node?: string) =>
    vi.waitFor(async () => expect(await run(`curl -sS -m 5 ${address}`, node)).toContain(pod), soon)
  const serviceField = (name: string, path: string) => lab().kubectl('get', 'service', name, `-o=jsonpath={${path}}`)
  const startPod = (name: string) =>
    run(`kubectl run ${name} --image=${demoImage} && kubectl wait --for=condition=Ready pod/${name} --timeout=120s`)

  it('helm reaches the cluster if this machine has one, and otherwise says how to get it offline', async () => {
    const hasHelm = (await lab().paste('command -v helm || true')) !== ''
    const result = await lab().tryQuorate('ssh', 'cp-1', '--', 'helm list -A')
    expect(result).toMatchObject(
      hasHelm
        ? { code: 0, stdout: expect.stringContaining('REVISION') }
        : { code: 127, stderr: expect.stringContaining('Install Helm on the outer machine') },
    )
  })

  it('crictl config chooses the endpoint in /etc/crictl.yaml', async () => {
    await run('sudo crictl config runtime-endpoint unix:///run/absent.sock')
    await expect(run('crictl ps')).rejects.toThrow('/run/absent.sock')
    await run(
      'sudo crictl config --set runtime-endpoint=unix:///run/containerd/containerd.sock --set image-endpoint=unix:///var/run/containerd/containerd.sock',
    )
    expect(await run('cat /etc/crictl.yaml')).toContain('/var/run/containerd')
    expect(await run('crictl ps && crictl images')).toMatch(/kube-apiserver.*quorate-demo/s)
  })

  it('the pod of each component has its program', async () => {
    expect(await inSystemPod('kube-apiserver-cp-1', 'kube-apiserver -h | grep enable-admission-plugins')).toContain(
      'NamespaceLifecycle, LimitRanger',
    )
    expect(await inSystemPod('kube-controller-manager-cp-1', 'kube-controller-manager --help')).toContain('--controllers')
    expect(await inSystemPod('kube-scheduler-cp-1', "sh -c 'kube-scheduler --version'")).toContain('v1.')
    expect(await inSystemPod('ds/kube-proxy', 'kube-proxy -h')).toContain('--proxy-mode')
    expect(await inSystemPod('deploy/coredns', 'coredns -h')).toContain('-conf')
    expect(await inSystemPod('etcd-cp-1', 'etcd --version')).toContain('etcd Version')
    const pki = '/etc/kubernetes/pki/etcd'
    const etcdctl = `ETCDCTL_API=3 etcdctl get / --prefix --keys-only --limit=10 --cacert ${pki}/ca.crt --cert ${pki}/server.crt --key ${pki}/server.key`
    expect(await inSystemPod('etcd-cp-1', `sh -c "${etcdctl}"`)).toContain('/registry/')
  })

  it('nslookup in the demo image follows the search domains', async () => {
    await startPod('dns')
    const inPod = (line: string) => run(`kubectl exec dns -- ${line}`)
    const full = 'kubernetes.default.svc.cluster.local'
    const lookups = ['kubernetes', 'kubernetes.default', '-type=a kubernetes.default.svc 10.96.0.10', full, `${full}.`, '10.96.0.1']
    for (const line of [...lookups.map((each) => `nslookup ${each}`), "sh -c 'nslookup kubernetes.default'"]) {
      const answer = await inPod(line)
      expect(answer).toContain(full)
      expect(answer).not.toContain('NXDOMAIN')
    }
    const applet = `busybox nslookup ${full}`
    for (const line of [applet, `sh -c '${applet}'`]) expect(await inPod(line)).toContain('10.96.0.1')
    await expect(inPod('nslookup absent.default')).rejects.toThrow('exit code 1')
  })

  it("every node and this machine reach a LoadBalancer's address", async () => {
    await startPod('shop')
    await run('kubectl expose pod shop --type=LoadBalancer --port=8080 --target-port=80')
    const ip = await vi.waitUntil(() => serviceField('shop', '.status.loadBalancer.ingress[0].ip'), soon)
    for (const node of ['cp-1', 'worker-1']) await fetches(`${ip}:8080`, 'shop', node)
    expect(await (await fetch(`http://${ip}:8080`)).text()).toContain('shop')
  })

  it('kube-proxy routes a new Service in iptables mode', async () => {
    await run('kubectl delete pod -n kube-system -l k8s-app=kube-proxy')
    await startPod('web')
    await run('kubectl expose pod web --type=NodePort --port=80')
    await fetches(await serviceField('web', '.spec.clusterIP'), 'web')
    await fetches(`worker-1:${await serviceField('web', '.spec.ports[0].nodePort')}`, 'web')
    expect(await run('kubectl logs -n kube-system ds/kube-proxy')).toContain(
      isUpstream ? 'iptables Proxier' : 'nft list table ip kube-proxy',
    )
    await untilHealthy(lab())
  })
})
