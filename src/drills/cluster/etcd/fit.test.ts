import { expect, it } from 'vitest'
import { capabilitiesOf } from '../../../local/capabilities.js'
import { whyUnfit } from '../../fit.js'
import { blackout } from './blackout.js'
import { stocktake } from './stocktake.js'

it.each([
  { runtime: 'sim', kind: 'embedded', nodes: 3, fit: [] },
  { runtime: 'sim', kind: 'stacked', nodes: 1, fit: ['stocktake'] },
  { runtime: 'sim', kind: 'stacked', nodes: 3, fit: ['blackout', 'stocktake'] },
  { runtime: 'sim', kind: 'external', nodes: 1, fit: ['blackout'] },
  { runtime: 'hosts', kind: 'stacked', nodes: 3, fit: ['blackout'] },
])('offers $fit on $nodes $runtime nodes with the $kind store', ({ runtime, kind, nodes, fit }) => {
  const cluster = { capabilities: capabilitiesOf[runtime], state: {}, store: { kind }, controlPlanes: Array(nodes).fill('cp') }

  expect([blackout, stocktake].filter((drill) => !whyUnfit(drill, cluster)).map(({ id }) => id)).toEqual(fit)
})
