import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it } from 'vitest'
import { shellWord } from '../../../base/shell-word.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { loadJoin } from '../../config/load.js'
import { readHostsFile } from './hosts-file.js'
import { installCluster } from './install.js'
import type { Remote } from './remote.js'
import { certificateKey, controlPlane, fakeHosts, otherCa, token, worker } from './testdata/fake-hosts.js'

describe('installing a cluster over SSH', () => {
  const steps = (log: readonly string[]) =>
    log.filter((line) => /(init|join) --config|saved/.test(line)).map((line) => line.split(' --')[0])

  it('initializes the first control plane node, joins the others one at a time, and then joins the workers', async () => {
    const { file, deps, log } = fakeHosts()
    await installCluster(file, deps)
    const joins = ['cp-2', 'cp-3', 'worker-1'].map((name) => `${name}: quorate join`)
    expect(steps(log)).toEqual(['cp-1: quorate init', 'saved the kubeconfig', ...joins])
  })

  it('sends the token and the certificate key as input, and the key only to control plane nodes', async () => {
    const { file, deps, log, inputs } = fakeHosts()
    await installCluster(file, deps)
    const joinOf = (name: string) => loadJoin({ name, text: String(inputs.get(name)) }, { hostname: 'host', address: '10.9.9.9' }).join
    const bootstrapToken = { apiServerEndpoint: '10.0.0.5:6443', token, caCertHashes: [expect.stringMatching(/^sha256:/)] }
    expect(joinOf('cp-2')).toMatchObject({
      nodeRegistration: { name: 'cp-2' },
      discovery: { bootstrapToken, tlsBootstrapToken: token },
      controlPlane: { certificateKey, localAPIEndpoint: { advertiseAddress: '10.0.0.12' } },
    })
    expect(joinOf('worker-1').controlPlane).toBeUndefined()
    for (const secret of [token, certificateKey]) expect(log.join()).not.toContain(secret)
  })

  it('skips the hosts that an earlier run installed', async () => {
    const { file, deps, log } = fakeHosts({ 'cp-1': controlPlane, 'cp-2': controlPlane, 'cp-3': controlPlane })
    await installCluster(file, deps)
    expect(steps(log)).toEqual(['saved the kubeconfig', 'worker-1: quorate join'])
  })

  it.each([{}, { 'cp-1': controlPlane }])('changes no host if one is a node of another cluster (%#)', async (hosts) => {
    const { file, deps, log, inputs } = fakeHosts({ ...hosts, 'worker-1': { ...worker, ca: otherCa } })
    await expect(installCluster(file, { ...deps, build: 'b2' })).rejects.toMatchObject({
      code: 'ClusterDiffers',
      message: expect.stringContaining('worker-1 (10.0.0.21) belongs to another cluster'),
    })
    expect([...log, ...inputs]).toEqual([])
  })

  it.each([
    ['provisions a host that has another build of the same version', 'b2', 'is being provisioned'],
    ['reports that it cannot compare the build of a package that hosts download', undefined, 'may have another build'],
  ])('%s', async (_, wanted, expected) => {
    const { file, deps } = fakeHosts()
    const lines: string[] = []
    await installCluster(file, { ...deps, build: wanted, print: (_host, line) => lines.push(line) })
    expect(lines.filter((line) => line.includes(expected))).toHaveLength(deps.remotes.size)
  })

  it('reports the host that failed and its output', async () => {
    const { file, deps } = fakeHosts({ 'cp-2': { failing: 'quorate join' } })
    await expect(installCluster(file, deps)).rejects.toMatchObject({
      code: 'HostFailed',
      message: 'cp-2 (10.0.0.12): "quorate join" failed: it hurts',
    })
  })
})

describe('provisioning a host', () => {
  /** Runs the upload, the given script and the cleanup in a local shell. Returns the script's output, and the error if there is one. */
  async function provision(hostPackage: Uint8Array | string, script: (word: string) => string) {
    const { file, deps } = fakeHosts()
    const fake = deps.remotes.get('worker-1') as Remote
    let output = ''
    const run: Remote['run'] = async ([program = '', ...args], { input } = {}) => {
      if (program === 'quorate') return fake.run([program, ...args])
      if (args[1]?.startsWith('quorate version')) return { code: 0, stdout: 'none\nnone\nnone\n', stderr: '' }
      const { status, stdout, stderr } = spawnSync(program, args, { input: input ?? '', encoding: 'utf8' })
      if (program === 'bash') output = stdout
      return { code: status ?? 1, stdout: `Welcome\n${stdout}`, stderr }
    }
    const error = await installCluster(file, {
      ...deps,
      remotes: new Map([...deps.remotes, ['worker-1', { host: fake.host, run }]]),
      hostPackage: () => hostPackage,
      provision: (spec) => script(shellWord(spec)),
    }).then(
      () => undefined,
      (failure: unknown) => failure,
    )
    return { lines: output.trim().split('\n'), error }
  }

  it.skipIf(isWindows)('uploads the tarball to a new private directory, and removes it even after a failure (needs sh)', async () => {
    const paths = new Set<string>()
    for (const code of [0, 1]) {
      const { lines, error } = await provision(
        Buffer.from('content\n'),
        (word) => `echo ${word}; cat ${word}; ls -ld "$(dirname ${word})"; exit ${code}`,
      )
      const [path = '', content, listing] = lines
      expect(error).toEqual(code === 0 ? undefined : expect.objectContaining({ code: 'HostFailed' }))
      expect(content).toBe('content')
      expect(listing).toMatch(/^drwx------/)
      expect(existsSync(dirname(path))).toBe(false)
      paths.add(path)
    }
    expect(paths.size).toBe(2)
  })

  it.skipIf(isWindows)('passes any other package spec to the script (needs sh)', async () => {
    expect(await provision('@example/quorate@1', (word) => `echo ${word}`)).toEqual({ lines: ['@example/quorate@1'], error: undefined })
  })
})

describe('hosts.yaml', () => {
  it('is rejected with all of its errors', () => {
    const read = (text: string) => () => readHostsFile(`apiVersion: quorate.dev/v1alpha1\nkind: Hosts\n${text}`, 'hosts.yaml')
    expect(read('controlPlanes: [{ name: A, address: x }, { name: b, address: 10.0.0.1 }, { name: b, address: 10.0.0.1 }]')).toThrow(
      /"A" is not a valid node name[^]*"x" is not a valid IP address[^]*b is listed more than once[^]*10\.0\.0\.1 is listed more than once[^]*multiple control plane nodes require a shared endpoint/,
    )
    expect(read('masters: []')).toThrow(/masters: Invalid value: unknown field/)
    expect(read('workers: []')).toThrow(/controlPlanes: must list at least one host/)
  })
})

describe.skipIf(isWindows)('shell quoting (needs sh)', () => {
  it.each(["a b'c", '$HOME;`id`', '', 'plain-1=2', 'zwei\nzeilen'])('preserves %j', (text) => {
    expect(execFileSync('sh', ['-c', `printf %s ${shellWord(text)}`], { encoding: 'utf8' })).toBe(text)
  })
})
