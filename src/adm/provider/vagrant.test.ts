import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { isWindows } from '../../base/testdata/windows.js'
import { provisionScript, vagrantfile, type VagrantOptions, vagrantSteps } from './vagrant.js'

const options: VagrantOptions = {
  controlPlanes: 3,
  workers: 2,
  box: 'bento/debian-13',
  network: '192.168.56',
  cpus: 2,
  memoryMiB: 2048,
  nodeVersion: 'v22.1.0',
  packageSpec: 'quorate@0.1.0',
}

/** A Ruby script that evaluates the Vagrantfile against a stand-in for Vagrant, and prints the settings. */
const reader = `
require 'json'
class Recorder
  def initialize(path, seen) = (@path, @seen = path, seen)
  def method_missing(name, *args, **named, &block)
    @seen << [[@path, name].join('.'), *args, named.transform_keys(&:to_s)] unless args.empty?
    inner = Recorder.new([@path, name, *(block ? args.first : nil)].join('.'), @seen)
    block&.call(inner, inner)
    inner
  end
  def respond_to_missing?(*) = true
end
SEEN = []
module Vagrant
  def self.configure(version) = yield(Recorder.new('config', SEEN))
end
eval($stdin.read)
puts JSON.generate(SEEN)
`

describe('Vagrant VMs', () => {
  it.skipIf(!existsSync('/usr/bin/ruby'))('each have their own name and address in the Vagrantfile (needs ruby)', () => {
    const { status, stdout, stderr } = spawnSync('ruby', ['-e', reader], { input: vagrantfile(options), encoding: 'utf8' })
    expect(status, stderr).toBe(0)
    const seen = JSON.parse(stdout) as [string, ...unknown[]][]
    const networks = seen.filter(([name]) => name.endsWith('.vm.network')).map(([, , named]) => (named as { ip: string }).ip)
    expect(networks).toEqual(['192.168.56.11', '192.168.56.12', '192.168.56.13', '192.168.56.101', '192.168.56.102'])
    expect(seen).toContainEqual(['config.vm.box=', 'bento/debian-13', {}])
    expect(seen.filter(([name]) => name.endsWith('.vm.provision'))).toHaveLength(5)
  })

  it.skipIf(!existsSync('/usr/bin/ruby'))('use the box name and URL exactly as specified (needs ruby)', () => {
    const [box, boxUrl] = ["it's #{1 + 1} $& \\", "https://example.com/a'b\\'.box?c=#{d}"]
    const { stdout, stderr } = spawnSync('ruby', ['-e', reader], { input: vagrantfile({ ...options, box, boxUrl }), encoding: 'utf8' })
    expect(stderr).toBe('')
    expect(JSON.parse(stdout)).toContainEqual(['config.vm.box=', box, {}])
    expect(JSON.parse(stdout)).toContainEqual(['config.vm.box_url=', boxUrl, {}])
    expect(vagrantfile(options)).not.toContain('box_url')
  })

  it.skipIf(!existsSync('/usr/bin/ruby'))('get their size, a box and the synced folder with each provider (needs ruby)', () => {
    const input = vagrantfile({ ...options, libvirtBox: 'other' })
    const seen: unknown = JSON.parse(spawnSync('ruby', ['-e', reader], { input, encoding: 'utf8' }).stdout)
    for (const name of ['virtualbox', 'libvirt', 'vmware_desktop', 'vmware_fusion', 'vmware_workstation', 'parallels'])
      expect(seen).toContainEqual([`config.vm.provider.${name}.memory=`, 2048, {}])
    expect(seen).toContainEqual(['config.vm.synced_folder', '.', '/vagrant', {}])
    expect(seen).toContainEqual(['config.vm.provider.libvirt.vm.synced_folder', '.', '/vagrant', { type: 'rsync' }])
    expect(seen).toContainEqual(['config.vm.provider.libvirt.vm.box=', 'other', {}])
  })

  it.skipIf(isWindows).each(['quorate@0.1.0', '/vagrant/quorate-0.1.0.tgz', `/vagrant/it's $HOME "a" \\.tgz`])(
    'install %s with a valid shell script (needs bash)',
    (packageSpec) => {
      const script = provisionScript({ ...options, packageSpec })
      expect(spawnSync('bash', ['-n'], { input: script, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' })
      const [, word] = /^npm install .* -- (.*)$/m.exec(script) ?? []
      expect(spawnSync('bash', ['-c', `printf '[%s]' ${word}`], { encoding: 'utf8' }).stdout).toBe(`[${packageSpec}]`)
      expect(script).not.toContain('/tmp')
    },
  )

  it('come with the commands that create the cluster', () => {
    expect(vagrantSteps(options)).toContain(
      '--apiserver-advertise-address 192.168.56.11 --pod-network-cidr 10.244.0.0/16 --virtual-ip 192.168.56.10',
    )
    expect(vagrantSteps({ ...options, controlPlanes: 1 })).not.toContain('--virtual-ip')
    expect(vagrantSteps({ ...options, controlPlanes: 1, workers: 0 })).not.toContain('join')
  })

  it('come with commands that the Windows Command Prompt can run', () => {
    expect(vagrantSteps(options)).toContain('vagrant ssh cp-1 -c "sudo quorate init ')
    expect(vagrantSteps(options)).not.toContain("'")
  })

  it('come with join commands that are no arguments of a program on the workstation', () => {
    expect(vagrantSteps(options)).toContain('vagrant ssh worker-2\n    sudo quorate join ...')
    expect(vagrantSteps(options)).not.toMatch(/vagrant .*join/)
  })
})
