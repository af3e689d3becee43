import { once } from 'node:events'
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { chosenCriSocket } from './cri-socket.js'

const containerd = 'unix:///var/run/containerd/containerd.sock'
const docker = 'unix:///var/run/cri-dockerd.sock'
const noFile = { name: 'flags' }
let rootfs: string

beforeEach(() => {
  rootfs = mkdtempSync(join(tmpdir(), 'cri-'))
  return () => rmSync(rootfs, { recursive: true })
})

function pathOf(name: string): string {
  const path = join(rootfs, name.replace('unix://', ''))
  mkdirSync(dirname(path), { recursive: true })
  return path
}

/** The socket's file stays after the server is closed. */
async function listen(endpoint: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy()).listen(pathOf('new.sock'))
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  renameSync(pathOf('new.sock'), pathOf(endpoint))
  return server
}

const chosen = (phase?: string) => chosenCriSocket({ rootfs }, noFile, 'InitConfiguration', phase)

describe.runIf(process.platform === 'linux')('the container runtime', () => {
  it('is the only one that accepts connections, and containerd if there is none', async () => {
    expect(await chosen()).toBe(containerd)
    await listen(docker)
    expect(await chosen()).toBe(docker)
    await once((await listen(containerd)).close(), 'close')
    expect(await chosen()).toBe(docker)
  })

  it('must be chosen if another one listens in addition to containerd', async () => {
    await listen(docker)
    await listen(containerd)
    await expect(chosen()).rejects.toMatchObject({ code: 'BadUsage', remedy: expect.stringContaining(`--cri-socket=${docker}`) })
  })

  it('must be chosen among several others, except for a phase that needs none', async () => {
    const criO = 'unix:///var/run/crio/crio.sock'
    await listen(docker)
    await listen(criO)
    await expect(chosen()).rejects.toThrow(`found multiple CRI endpoints on the host: ${criO}, ${docker}`)
    await expect(chosen('kubelet-start')).rejects.toThrow('multiple')
    expect(await chosen('certs/ca')).toBeUndefined()
    expect(await chosenCriSocket({ rootfs, criSocket: docker }, noFile, 'JoinConfiguration')).toBe(docker)
    for (const [kind, fields] of [
      ['InitConfiguration', { nodeRegistration: { criSocket: docker } }],
      ['ResetConfiguration', { criSocket: docker }],
    ] as const) {
      const text = JSON.stringify({ apiVersion: 'kubeadm.k8s.io/v1beta4', kind, ...fields })
      expect(await chosenCriSocket({ rootfs }, { name: 'file', text }, kind)).toBeUndefined()
    }
  })

  it.each([
    [docker, docker],
    ['unix:///run/misspelled.sock', containerd],
    ['[', containerd],
  ])('of a node whose kubelet has the endpoint %s is %s, while only containerd runs', async (configured, endpoint) => {
    await listen(containerd)
    const head = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration'
    writeFileSync(pathOf('/var/lib/kubelet/config.yaml'), `${head}\ncontainerRuntimeEndpoint: ${configured}\n`)
    expect(await chosenCriSocket({ rootfs }, noFile, 'ResetConfiguration')).toBe(endpoint)
  })
})
