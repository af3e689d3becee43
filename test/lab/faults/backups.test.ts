/** Runs the blocks of docs/hosts/backups.md on a lab's control plane node. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { parsePage } from '../../docs/pages.js'
import { stepsOf } from '../../platforms/stock/guide.js'
import { upCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const noLab = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')
const limit = { timeout: 900_000 }
const page = 'hosts/backups.md'
const dir = '/var/backups/quorate'
const scripts = ['Taking a backup', 'Testing a backup', 'Scheduling backups'].flatMap((heading) =>
  stepsOf(page, heading).map(({ script }) => script),
)

it('covers every block of the page', () => {
  expect(scripts).toEqual(parsePage(`docs/${page}`).blocks.map(({ text }) => text))
})

it.skipIf(noLab !== undefined)(`takes, tests and prunes backups as the manual says (skipped: ${noLab ?? 'no'})`, limit, async () => {
  const lab = await upCluster('backups', '--driver=namespaces', '--offline', '--control-planes=1', '--workers=0', '--control-plane=compact')
  onTestFinished(() => lab.remove(), limit.timeout)
  const run = (script: string) => lab.quorate('ssh', 'cp-1', '--', 'bash', '-e', '-o', 'pipefail', '-c', script)
  const lines = async (script: string) => (await run(script)).trim().split('\n')
  const numbers = async () => (await lines(`cd ${dir}; ls -d 0*Z/etcd.db`)).map((path) => Number.parseInt(path, 10))
  const upTo = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index)
  const memberPid = await run('pgrep -x etcd')

  let output = ''
  for (const script of scripts) output = await run(script)
  expect(output).toMatch(/nodes +1\n.*passed the test.*quorate-backup\.timer/s)
  expect(await lines(`stat -c %a ${dir}/0*/* /var/backups/etcd-*.db /var/backups/pki-*.tgz`)).toEqual(['600', '600', '600', '600'])
  expect(await run(`tar -tzf ${dir}/0*/pki.tgz`)).toContain('etc/kubernetes/pki/ca.key')

  // These backups are dated in the future, as after a wrong clock. The other files belong to the operator.
  await run(`cd ${dir}
    for number in $(seq -f %06g 2 30); do cp -a 000001-* $number-20990101T000000Z; done
    mkdir 000000-mine; touch 000000-mine/etcd.db notes 000002-20990101T000000Z/notes`)

  // A restore tool that fails makes the test of the new backup fail.
  await run(`printf '#!/bin/sh\\n[ "$1" = version ] && exec etcdctl version\\nexit 1\\n' > /root/etcdutl
    mkdir /root/broken; mv /root/etcdutl /root/broken; chmod +x /root/broken/etcdutl; ln -s "$(command -v etcd)" /root/broken`)
  await expect(run('QUORATE_ETCD=/root/broken/etcd /usr/local/sbin/quorate-backup')).rejects.toThrow('snapshot restore" failed')
  expect(await numbers()).toEqual(upTo(1, 30))

  await run(`mkdir /etc/systemd/system/quorate-backup.timer.d
    printf '[Timer]\\nOnActiveSec=1s\\nAccuracySec=1s\\nRandomizedDelaySec=0\\n' > /etc/systemd/system/quorate-backup.timer.d/now.conf
    systemctl daemon-reload; systemctl restart quorate-backup.timer`)
  await vi.waitFor(async () => expect(await numbers()).toEqual(upTo(4, 31)), { timeout: 120_000, interval: 1_000 })
  await run(`cd ${dir}; ls 000000-mine/etcd.db notes 000002-20990101T000000Z/notes`)

  expect(await run('ls /var/tmp')).not.toContain('quorate-snapshot-test')
  expect(await run('pgrep -x etcd')).toBe(memberPid)
  await lab.kubectl('create', 'configmap', 'still-serving')
})
