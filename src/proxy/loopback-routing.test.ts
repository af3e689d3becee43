import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { disableLoopbackRouting, enableLoopbackRouting } from './loopback-routing.js'
import { loopbackGuard, loopbackServicesSet } from './nftables/base.js'
import type { RunProgram } from './program.js'

let directory: string
let file: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'route-localnet-'))
  file = join(directory, 'route_localnet')
})
afterEach(() => rmSync(directory, { recursive: true }))

const value = (): string => readFileSync(file, 'utf8')
const succeeding: RunProgram = async () => ''
const failing: RunProgram = () => Promise.reject(new Error('nft failed'))

it('sets route_localnet only after the guard is in place', async () => {
  writeFileSync(file, '0\n')
  const calls: unknown[] = []
  await enableLoopbackRouting(async (program, args, input = []) => {
    calls.push([program, args, [...input].join(''), value()])
    return ''
  }, file)
  const table = `table ip kube-proxy {\n${loopbackServicesSet}\n${loopbackGuard}\n}\n`
  expect(calls).toEqual([['nft', ['-f', '-'], `${table}flush chain ip kube-proxy loopback-guard\n${table}`, '0\n']])
  expect(value()).toBe('1')
})

it('leaves route_localnet off if the guard cannot be written', async () => {
  writeFileSync(file, '0\n')
  await expect(enableLoopbackRouting(failing, file)).rejects.toThrow('nft failed')
  expect(value()).toBe('0\n')
})

it('does not write a value that the kernel already has', async () => {
  writeFileSync(file, '1\n')
  await enableLoopbackRouting(succeeding, file)
  expect(value()).toBe('1\n')
})

it.each([
  [enableLoopbackRouting, 'route_localnet to 1', 'localhostNodePorts'],
  [disableLoopbackRouting, 'route_localnet to 0', 'sysctl -w'],
])('fails if it cannot set the parameter (%#)', async (change, message, remedy) => {
  await expect(change(succeeding, file)).rejects.toMatchObject({
    code: 'BadConfig',
    message: expect.stringContaining(message),
    remedy: expect.stringContaining(remedy),
  })
})

it('clears route_localnet only if the guard shows that kube-proxy set it', async () => {
  writeFileSync(file, '1\n')
  await disableLoopbackRouting(failing, file)
  expect(value()).toBe('1\n')
  await disableLoopbackRouting(async (program, args) => {
    expect([program, ...args].join(' ')).toBe('nft list chain ip kube-proxy loopback-guard')
    return ''
  }, file)
  expect(value()).toBe('0')
})
