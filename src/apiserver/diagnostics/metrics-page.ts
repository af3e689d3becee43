/** Renders /metrics as text, or as protobuf for a scraper that prefers it. */
import { metricsAsProtobuf } from '../../base/metrics-protobuf.js'
import type { Metrics } from '../../base/metrics.js'
import { type Clause, clausesOf } from '../rest/negotiation.js'
import type { NegotiatedPage } from './page.js'

const protobufType = 'application/vnd.google.protobuf'
const familyMessage = 'io.prometheus.client.MetricFamily'

export function metricsPage(metrics: Metrics, accept = ''): NegotiatedPage {
  const preferred = clausesOf(accept).find((clause) => clause.type === 'text/plain' || isProtobuf(clause))
  return preferred?.type === protobufType
    ? { status: 200, type: `${protobufType}; proto=${familyMessage}; encoding=delimited`, body: metricsAsProtobuf(metrics) }
    : { status: 200, type: 'text/plain; version=0.0.4; charset=utf-8', body: metrics.text() }
}

function isProtobuf({ type, parameters }: Clause): boolean {
  return type === protobufType && parameters.get('proto') === familyMessage && parameters.get('encoding') === 'delimited'
}
