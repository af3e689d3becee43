/** The course guide's steps that depend on the node image. The suite "course" runs the whole guide in namespaces. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { stepsOf } from '../../platforms/stock/guide.js'
import { describeLaptop } from '../../support/engine/as-user.js'
import { upstreamEnvironment } from '../../upstream/distribution/releases.js'

const name = 'course'

describeLaptop('docker', 'the kubeadm course in Docker', (laptop) => {
  const onHost = (script: string): Promise<string> =>
    laptop.user.quorate('ssh', 'cp-1', '--cluster', name, '--', 'bash', '-e', '-o', 'pipefail', '-c', script)

  beforeAll(async () => {
    const flags = ['--driver=docker', '--no-init', '--control-planes=1', '--workers=0']
    await laptop.user.must('quorate', ['up', name, ...flags], { env: upstreamEnvironment('1.34') })
  })

  afterAll(async () => {
    await laptop.user?.run('quorate', ['delete', name])
  })

  it("installs kubectl from the lab's package", async () => {
    expect(await onHost('dpkg --search /usr/bin/kubectl')).toBe('kubectl: /usr/bin/kubectl\n')
    expect(await onHost('apt-get update >&2; apt-get install -y --reinstall kubectl >&2; kubectl version --client')).toContain('v1.34.')
  })

  it.each([
    'Preparing the hosts',
    'Configuring the container runtime',
    'Installing kubeadm',
    'Creating the control plane',
    'Installing a pod network',
  ])('runs the section "%s"', async (heading) => {
    for (const { intro, script } of stepsOf('guides/kubeadm-course.md', heading))
      if (!intro.startsWith("For Quorate's components")) await onHost(script)
  })

  it("runs CoreDNS with containerd's default configuration", async () => {
    expect(await onHost('kubectl rollout status -n kube-system deployment/coredns --timeout=5m')).toContain('successfully rolled out')
  })
})
