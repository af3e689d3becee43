/** Runs the tasks in which the user installs or configures a part of a cluster. */
import { beforeEach, expect, it } from 'vitest'
import { joinWorker } from '../../../src/drills/hosts/tasks/nodes.js'
import { drillNamed } from '../../../src/drills/session.js'
import { describeLab, isUpstream, untilHealthy } from './matrix.js'
import { stepsOn } from './steps.js'

const solutionOf = (id: string): string => ['set -eo pipefail', ...drillNamed(id).solution.mend].join('\n')

describeLab('installing and configuring', ['--control-planes=1', '--workers=1'], (lab) => {
  const { start, failsWith, solve, passes, end, ssh } = stepsOn(lab)

  it('intranet rejects hidden Services and a rule for one name, and restores the Corefile', async () => {
    const corefile = () => lab().kubectl('get', 'configmap', 'coredns', '-n', 'kube-system', '-o', 'jsonpath={.data}')
    const original = await corefile()
    const attempt = async (from: string | RegExp, to: string) => {
      await lab().kubectl('patch', 'configmap', 'coredns', '-n', 'kube-system', '-p', `{"data":${original}}`)
      await lab().paste(`${solutionOf('intranet').replace(from, to)}\nkubectl rollout status deployment coredns -n kube-system`)
    }
    await start('intranet')
    await failsWith('wiki.corp.example does not resolve')
    await attempt('fallthrough', '')
    await failsWith('the usual names of Services do not resolve')
    await attempt(/suffix (\S+) (\S+) answer auto/, 'canteen$1 canteen$2')
    await failsWith('a new Service does not resolve')
    await attempt(/suffix (\S+) (\S+)/, 'regex (.*)$1 {1}$2')
    await passes()
    await start('intranet')
    await solve('intranet')
    expect(await corefile()).toBe(original)
  })

  it('uploads rejects a volume that is deleted or mounted elsewhere, and leaves no data', async () => {
    await start('uploads')
    await lab().paste(solutionOf('uploads').replace('Retain', 'Delete').replace('/srv/uploads', '/srv/upload'))
    await lab().kubectl('rollout', 'status', 'deployment', 'uploads', '-n', 'drill-uploads')
    await failsWith('would not outlive')
    await failsWith('does not reach the volume')
    await end()
    await start('uploads')
    await solve('uploads')
    expect(await lab().kubectl('get', 'storageclasses,persistentvolumes')).not.toContain('uploads')
    expect(await ssh('worker-1', 'ls /var/lib/hostpath_pv')).toBe('')
  })

  it('cabling rejects the unchanged manifest, and passes with its solution', async () => {
    await start('cabling')
    expect(await lab().kubectl('get', 'pods', '-n', 'kube-system', '-l', 'k8s-app=kube-dns')).toContain('Pending')
    await ssh('cp-1', 'kubectl apply -f /root/pod-network.yaml && kubectl rollout status -f /root/pod-network.yaml')
    await failsWith('worker-1 is not Ready')
    await solve('cabling')
    await untilHealthy(lab())
  })

  it('engineroom rejects a missing setting and a disabled service, and passes with its solution', async () => {
    const installation = () => ssh('worker-1', 'command -v containerd; systemctl cat containerd; cat /etc/containerd/config.toml; ls /root')
    const original = await installation()
    await start('engineroom')
    await failsWith('the service containerd does not run')
    await lab().paste(solutionOf('engineroom').replace(' | ', ' | sed /unprivileged_ports/s/true/false/ | '))
    await failsWith('only root can listen on port 80')
    await ssh('worker-1', 'systemctl disable containerd')
    await failsWith('would not work after a reboot')
    await solve('engineroom')
    expect(await installation()).toBe(original)
  })

  it("engineroom accepts containerd's default configuration with the kubelet's cgroup driver", async () => {
    const defaults = `quorate ssh worker-1 -- containerd config default | sed /SystemdCgroup/s/false/${isUpstream}/ |`
    await start('engineroom')
    await lab().paste(solutionOf('engineroom').replace(/^.* \|/m, defaults))
    await passes()
  })

  it('unboxing rejects settings that do not last or are not applied, and restores the files', async () => {
    const files = () => ssh('worker-1', 'grep -R . /etc/sysctl.d /etc/modules-load.d | sort')
    const original = await files()
    await start('unboxing')
    await ssh('worker-1', 'sysctl -w net.ipv4.ip_forward=1; echo net.bridge.bridge-nf-call-iptables=1 > /etc/sysctl.d/bridge.conf')
    await failsWith('would not turn on net.ipv4.ip_forward at boot')
    await failsWith('bridge-nf-call-iptables is off')
    await failsWith('would not load br_netfilter')
    await solve('unboxing')
    expect(await files()).toBe(original)
  })

  it.each(['cabling', 'engineroom', 'unboxing'])('%s repairs the lab when it ends', async (id) => {
    await start(id)
    await end()
  })
})

describeLab('a second control plane node', ['--control-planes=1', '--workers=0'], (lab) => {
  const { start, failsWith, solve, end, ssh } = stepsOn(lab)
  // With only two etcd members, a careless reset would cost the quorum.
  beforeEach(async () => {
    if (!(await lab().kubectl('get', 'nodes')).includes('cp-2')) await lab().quorate('node', 'add', '--control-plane')
  })

  it('deputy passes with its solution, and keeps the virtual IP on the node', async () => {
    await start('deputy')
    await failsWith('cp-2 is not reporting')
    await solve('deputy')
    expect(await ssh('cp-2', 'ls /etc/kubernetes/manifests')).toContain('quorate-virtual-ip.yaml')
    await untilHealthy(lab())
  })

  it('deputy rejects a worker, and joins the node when it ends', async () => {
    await start('deputy')
    await lab().paste(joinWorker.replace('worker-1', 'cp-2'))
    await failsWith('etcd on cp-2 is not healthy')
    await end()
    expect(await lab().kubectl('get', 'node', 'cp-2')).toContain('control-plane')
  })
})
