/** Failures around a lab in Docker: a stopped engine, conflicts with other objects, interruptions and pruning. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, it, onTestFinished } from 'vitest'
import { describeLaptop, engineObjects } from '../../support/engine/as-user.js'
import { baseImage } from '../../support/engine/base-image.js'

const oneNode = ['--driver=docker', '--control-planes=1', '--workers=0']
const emptyHost = [...oneNode, '--no-init']

describeLaptop('docker', 'mishaps of a lab in Docker', (laptop) => {
  const quorate = (...args: string[]) => laptop.user.quorate(...args)
  const docker = (...args: string[]) => laptop.engine.run(args)
  const fileOf = (path: string) => join(laptop.user.home, '.quorate/clusters/default', path)
  const listed = async () => JSON.parse(await quorate('list', '-o', 'json')) as { name: string }[]

  afterEach(async () => {
    for (const { name } of await listed()) await quorate('delete', name)
  })

  it('creates nothing if the subnet or a name is in use', async () => {
    await docker('network', 'create', '--subnet=192.168.188.0/23', 'other')
    await docker('create', '--name=quorate-taken-cp-1', baseImage, 'true')
    onTestFinished(async () => void (await Promise.all([docker('network', 'rm', 'other'), docker('rm', 'quorate-taken-cp-1')])))
    await expect(quorate('up', ...oneNode, '--subnet=192.168.189.0/24')).rejects.toThrow('it overlaps the network "other"')
    await expect(quorate('up', 'taken', ...oneNode)).rejects.toThrow('the container quorate-taken-cp-1 already exists')
    expect(await engineObjects(laptop)).toEqual(['quorate-taken-cp-1', 'other'])
    expect(await listed()).toEqual([])
  })

  it('uses Docker for --runtime hosts without root, and loses nothing while the engine is stopped', async () => {
    expect(await quorate('up', '--runtime=hosts', '--control-planes=1', '--workers=1', '--no-init')).toContain('Using Docker')
    await quorate('kill', 'worker-1')
    await laptop.engine.stop()
    try {
      for (const args of [['up', 'new', ...oneNode], ['up'], ['status'], ['delete']])
        await expect(quorate(...args), args.join(' ')).rejects.toThrow(/cannot reach Docker.*Start Docker Desktop/s)
      expect(await quorate('list')).toMatch(/\ndefault +Down[^\n]*\n$/)
    } finally {
      await laptop.engine.start()
    }
    expect(JSON.parse(await quorate('up', '-o', 'json'))).toMatchObject({ created: false, started: ['worker-1'] })
  })

  it('runs two labs at once, of which one is offline', async () => {
    await Promise.all([quorate('up', 'one', ...emptyHost), quorate('up', 'two', ...emptyHost, '--offline')])
    // In the private engine, this name leads to a relay in the engine's own network namespace.
    const [address] = (await quorate('ssh', 'cp-1', '-c', 'one', '--', 'getent', 'hosts', 'deb.debian.org')).split(' ')
    const ping = (lab: string) => quorate('ssh', 'cp-1', '-c', lab, '--', `ping -c 1 ${address}`)
    await expect(ping('two')).rejects.toThrow('Unreachable')
    await quorate('delete', 'two')
    expect(await ping('one')).toContain('1 received')
  })

  it('continues an `up` that was killed while it created containers, and again during `init`', async () => {
    const killWhen = (condition: string) =>
      laptop.user.must('bash', [
        '-c',
        `quorate up "$@" & until ${condition}; do kill -0 $! || exit; sleep 0.1; done; kill -9 $!`,
        'bash',
        ...oneNode,
        '--ip-family=dual',
      ])
    await killWhen('docker container inspect quorate-default-cp-1')
    rmSync(fileOf('nodes/cp-1/container-id'), { force: true })
    await killWhen('docker exec quorate-default-cp-1 test -e /etc/kubernetes/pki/ca.crt')
    expect(await quorate('up')).toContain('All nodes are Ready (1)')
  })

  it('leaves nothing after Ctrl+C, which reaches the whole process group', async () => {
    const script = 'set -m; quorate up "$@" & until docker volume ls | grep -q cp-1; do kill -0 $! || exit; done; kill -INT -- -$!; wait $!'
    const result = await laptop.user.run('bash', ['-c', script, 'bash', ...oneNode])
    expect(result).toMatchObject({ code: 130, stderr: expect.stringContaining('the new cluster has been deleted') })
    expect(await engineObjects(laptop)).toEqual([])
  })

  it('restores a pruned host from its volume, but does not replace a lost one with an empty one', async () => {
    const onHost = (script: string) => quorate('ssh', 'cp-1', '--', script)
    await quorate('up', ...emptyHost)
    await quorate('down')
    await docker('network', 'prune', '--force')
    expect(await quorate('up')).toContain('Started hosts: cp-1')

    await onHost('echo kept > /mnt/note; rm /usr/bin/wget')
    const image = (await docker('inspect', '--format={{.Image}}', 'quorate-default-cp-1')).trim()
    await docker('stop', 'quorate-default-cp-1', 'quorate-default-gateway')
    await docker('system', 'prune', '--force')
    await docker('rmi', '--force', image)
    expect(await quorate('up')).not.toContain('Warning')
    expect(await onHost('test ! -e /usr/bin/wget && cat /mnt/note')).toBe('kept\n')

    await docker('rm', '--force', 'quorate-default-cp-1')
    expect(await quorate('start', 'cp-1')).toContain('Warning: cp-1 did not finish a shutdown')
    expect(await onHost('cat /mnt/note')).toBe('kept\n')

    await docker('rm', '--force', 'quorate-default-cp-1')
    await docker('volume', 'rm', (await docker('volume', 'ls', '--quiet')).trim())
    await expect(quorate('up')).rejects.toThrow('its container quorate-default-cp-1 has been removed')
  })

  it('kills, stops and deletes a host that has a frozen cgroup', async () => {
    const freeze = `cd /sys/fs/cgroup; [ ! -d freezer ] || cd freezer; mkdir nested; cd nested
      sleep 600 < /dev/null > /dev/null 2>&1 & echo $! > cgroup.procs
      if [ -e freezer.state ]; then echo FROZEN > freezer.state; else echo 1 > cgroup.freeze; fi`
    for (const commands of [['pause cp-1', 'kill cp-1'], ['stop cp-1'], ['delete default']]) {
      await quorate('up', ...emptyHost)
      await docker('exec', 'quorate-default-cp-1', 'sh', '-ec', freeze)
      for (const command of commands) await quorate(...command.split(' '))
      expect(await docker('ps', '--quiet', '--filter=name=cp-1')).toBe('')
    }
    expect(await engineObjects(laptop)).toEqual([])
  })

  it("deletes a lab whose state is damaged, and keeps another program's container that has a host's name", async () => {
    await quorate('up', ...emptyHost)
    await docker('rm', '--force', 'quorate-default-cp-1')
    await docker('run', '--detach', '--name=quorate-default-cp-1', '--network=quorate-default', baseImage, 'sleep', '600')
    await expect(quorate('kill', 'cp-1')).rejects.toThrow('cp-1 is not running')
    writeFileSync(fileOf('cluster.json'), '{')
    await quorate('delete', 'default')
    expect(await engineObjects(laptop)).toEqual(['quorate-default-cp-1'])
    expect(await docker('ps', '--quiet')).not.toBe('')
  })
})
