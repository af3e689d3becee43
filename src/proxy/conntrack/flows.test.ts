import { describe, expect, it } from 'vitest'
import { flowsOf, staleFlows } from './flows.js'

const line = (destination: string, port: number, answerer: string, answererPort: number) =>
  `udp      17 29 src=10.244.0.2 dst=${destination} sport=40000 dport=${port} [UNREPLIED] src=${answerer} dst=10.244.0.2 sport=${answererPort} dport=40000 mark=0 use=1\n`
const stale = (text: string, live: Record<string, string[]>) =>
  staleFlows(flowsOf(text), new Map(Object.entries(live).map(([key, endpoints]) => [key, new Set(endpoints)])), new Set(['192.0.2.1']))
    .length

describe('stale UDP flows', () => {
  const toDns = line('10.96.0.10', 53, '10.244.1.2', 5353)

  it('are parsed from the output of conntrack', () => {
    expect(flowsOf(`${toDns}\nconntrack v1.4.7: 1 flow entries have been shown.\n`)).toEqual([
      {
        source: '10.244.0.2',
        destination: '10.96.0.10',
        sourcePort: '40000',
        port: '53',
        answerer: '10.244.1.2',
        answererPort: '5353',
      },
    ])
  })

  it('include flows to a deleted endpoint or Service', () => {
    expect(stale(toDns, { '10.96.0.10 . 53': ['10.244.1.2 . 5353'] })).toBe(0)
    expect(stale(toDns, { '10.96.0.10 . 53': ['10.244.1.3 . 5353'] })).toBe(1)
    expect(stale(toDns, { '10.96.0.10 . 53': [] })).toBe(1)
  })

  it('include flows that began before their Service had an endpoint', () => {
    const blackhole = line('10.96.0.10', 53, '10.96.0.10', 53)
    expect(stale(blackhole, { '10.96.0.10 . 53': [] })).toBe(0)
    expect(stale(blackhole, { '10.96.0.10 . 53': ['10.244.1.2 . 5353'] })).toBe(1)
  })

  it('match a NodePort only on a node IP or after DNAT', () => {
    const live = { '30053': ['10.244.1.2 . 5353'] }
    expect(stale(line('192.0.2.1', 30053, '192.0.2.1', 30053), live)).toBe(1)
    expect(stale(line('8.8.8.8', 30053, '8.8.8.8', 30053), live)).toBe(0)
    expect(stale(line('172.18.0.2', 30053, '10.244.9.9', 5353), live)).toBe(1)
  })

  it('exclude unrelated destinations', () => {
    expect(stale(toDns, { '10.96.0.11 . 53': [] })).toBe(0)
  })
})
