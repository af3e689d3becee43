import { afterEach, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { CriClient } from '../../kubelet/runtimes/cri/api/client.js'
import { defaultCluster, defaultInit } from '../config/defaults.js'
import { refreshImages } from './images.js'

afterEach(() => vi.restoreAllMocks())

it.each([
  ['Always', 'example.com/k8s', 3],
  ['Always', 'registry.k8s.io', 0],
  ['IfNotPresent', 'example.com/k8s', 0],
])('with the policy %s and the repository %s, pulls %i images', async (imagePullPolicy, imageRepository, count) => {
  const pull = vi.spyOn(CriClient.prototype, 'pullImage').mockResolvedValue('sha256:0')
  const given = { nodeRegistration: { imagePullPolicy, criSocket: 'unix:///unused.sock' } }
  const { nodeRegistration } = defaultInit(given, { hostname: 'cp-1', address: '192.168.50.11' })
  await refreshImages(defaultCluster({ imageRepository }), nodeRegistration, { clock: realClock(), print: () => undefined })
  expect(pull).toHaveBeenCalledTimes(count)
})
