import { onTestFinished, vi } from 'vitest'
import { type Cluster, type ClusterOptions, startCluster } from '../index.js'

export async function testCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster({ timeout: '15s', ...options })
  onTestFinished(() => cluster.stop())
  return cluster
}

/** Returns a list that receives the process warnings of the current test. */
export function collectWarnings(): string[] {
  const warnings: string[] = []
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((warning) => void warnings.push(String(warning)))
  onTestFinished(() => spy.mockRestore())
  return warnings
}

export const configMap = (name: string, value = 'value') => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { key: value } })

export const deployment = (name: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name },
  spec: { replicas: 2, selector: { matchLabels: { name } }, template: { metadata: { labels: { name } }, spec: { containers: [{ name, image: 'nginx' }] } } },
})

export const siteDefinition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'sites.example.test' },
  spec: {
    group: 'example.test',
    scope: 'Namespaced',
    names: { kind: 'Site', plural: 'sites' },
    versions: [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } } }],
  },
}
