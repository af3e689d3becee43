/** The ways in which the doctor reaches a host: on the node itself, and over SSH. */
import { expect, it, vi } from 'vitest'
import { sh } from '../../../src/base/shell-word.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import { dispatch } from '../../../src/drills/hosts/worker/kubelet.js'
import { failuresOf } from './lab.js'
import { describeLab, isUpstream, soon, symptomsOf } from './matrix.js'

const stopped = 'the kubelet service on worker-1 is stopped and disabled'
const remedy = expect.stringContaining('needs root, or sudo')

describeLab('access to hosts', ['--control-planes=1', '--workers=1'], (lab) => {
  const on = (node: string, script: string) => lab().paste(sh`quorate ssh ${node} -- ${script}`)
  const doctorOn = async (node: string, flags = '', prefix = ''): Promise<Diagnosis> =>
    JSON.parse(await on(node, `${prefix} env -u KUBECONFIG quorate doctor -o json ${flags} || true`))

  it.each(['cp-1', 'worker-1'])('finds no fault on the healthy node %s without a kubeconfig', async (node) => {
    expect(await doctorOn(node)).toMatchObject({ verdict: 'healthy', causes: [] })
  })

  it('is inconclusive without root', async () => {
    const { verdict, notChecked } = await doctorOn(
      'worker-1',
      '',
      'setpriv --reuid nobody --regid nogroup --clear-groups env HOME=/nonexistent',
    )
    expect(verdict).toBe('inconclusive')
    const unreadable = isUpstream ? '/etc/kubernetes/kubelet.conf' : '/var/lib/kubelet'
    expect(notChecked).toContainEqual({
      check: 'kubelet-service',
      why: expect.stringContaining(`no permission to read ${unreadable}`),
      remedy,
    })
  })

  it('names a fault on the node itself and over SSH, with a command that repairs it', async () => {
    // The alias differs from the node's name, which the doctor must read from the host.
    const alias = [
      'Host shop-node',
      'HostName worker-1',
      'IdentityFile /etc/ssh/lab/user_key',
      'GlobalKnownHostsFile /etc/ssh/lab/known_hosts',
    ]
    await on('cp-1', sh`mkdir -p ~/.ssh; printf '%s\\n' ${alias} > ~/.ssh/config`)
    const context = await lab().inject(dispatch)
    expect(failuresOf(await doctorOn('worker-1'))).toMatchObject([{ cause: stopped, commands: ['systemctl enable --now kubelet'] }])

    const command = "ssh root@shop-node 'systemctl enable --now kubelet'"
    for (const flags of ['--ssh root@shop-node', '--ssh root@shop-node --kubeconfig /etc/kubernetes/admin.conf'])
      expect(failuresOf(await doctorOn('cp-1', flags))).toMatchObject([{ cause: stopped, commands: [command] }])
    await on('cp-1', command)
    await vi.waitFor(async () => expect(await symptomsOf(dispatch, context)).toEqual([]), soon)
  })

  it('is inconclusive if a host of --ssh cannot be reached', async () => {
    const { verdict, notChecked } = await doctorOn('cp-1', '--ssh ssh://worker-1:2222')
    expect(verdict).toBe('inconclusive')
    expect(notChecked).toContainEqual({
      check: 'machines',
      why: expect.stringMatching(/cannot inspect .* over SSH: .*Connection refused/),
      remedy,
    })
  })
})
