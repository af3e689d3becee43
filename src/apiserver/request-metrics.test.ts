import { expect, it } from 'vitest'
import { Metrics } from '../base/metrics.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { requestInfo } from './request-info.js'
import { RequestMetrics } from './request-metrics.js'

const pods = '/api/v1/namespaces/a/pods'

/** The lines of apiserver_request_total after these requests. */
function counted(requests: readonly (readonly [method: string, target: string])[]): string[] {
  const metrics = new Metrics()
  const measures = new RequestMetrics(metrics, new VirtualClock())
  for (const [method, target] of requests) {
    const { pathname, searchParams: query } = new URL(target, 'https://host')
    const info = requestInfo(method, pathname, query)
    const served = info.resource === 'pods' ? { info: { subresources: new Set(['status']) } } : undefined
    measures.record({ request: { method, query }, info, served, arrivedMs: 0, waits: { totalMs: 0 } }, 401, 10)
  }
  return metrics.text().match(/(?<=^apiserver_request_total).*/gm) ?? []
}

it("counts under upstream's labels", () => {
  const request = ['PUT', `${pods}/web/status?dryRun=All`] as const
  expect(counted([request, request])).toEqual([
    '{code="401",component="apiserver",dry_run="All",group="",resource="pods",scope="resource",subresource="status",verb="PUT",version="v1"} 2',
  ])
})

it.each([
  ['POST', `${pods}?dryRun=WORD`],
  ['GET', `${pods}/web/WORD`],
  ['GET', '/apis/WORD/WORD/WORD'],
  ['WORD', '/version'],
])('does not use client-chosen strings as label values: %s %s', (method, target) => {
  const lines = counted(['one', 'two'].map((word) => [method.replace('WORD', word), target.replaceAll('WORD', word)]))
  expect(lines).toEqual([expect.stringMatching(/ 2$/)])
})
