import { describe, expect, it } from 'vitest'
import { installedEtcd } from './installed-etcd.js'
import type { Platform } from '../../../home/platform.js'

const platform = (program: string | undefined): Platform =>
  ({ findProgram: () => program, etcdAdvice: 'Install it with `brew install etcd`.' }) as unknown as Platform

describe('the installed etcd', () => {
  it('reports its version', () => {
    const run = () => 'etcd Version: 3.5.16\nGit SHA: f20bbad\n'
    expect(installedEtcd(platform('/usr/bin/etcd'), run)).toEqual({ text: '3.5.16', major: 3, minor: 5, patch: 16 })
  })

  it('causes an error with installation advice if it is missing', () => {
    try {
      installedEtcd(platform(undefined), () => '')
      expect.unreachable()
    } catch (error) {
      expect(error).toMatchObject({ code: 'EtcdMissing', remedy: expect.stringContaining('brew install etcd') })
    }
  })

  it('is rejected if it is too old or is another program', () => {
    expect(() => installedEtcd(platform('etcd'), () => 'etcd Version: 3.3.25\n')).toThrow(/version 3\.3\.25, but version 3\.4 or later/)
    expect(() => installedEtcd(platform('etcd'), () => 'hello')).toThrow(/unknown version/)
    expect(() =>
      installedEtcd(platform('etcd'), () => {
        throw new Error('exit 1')
      }),
    ).toThrow(/--version failed: exit 1/)
  })
})
