import { describe, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { Metrics } from '../../base/metrics.js'
import { parseFlags } from '../flags/flags.js'
import { changesResult } from '../ignored/ignored-settings.js'
import { featureGates, featuresOf, ignoredConfiguredGates } from './feature-gates.js'

const definitions = [{ name: 'feature-gates', type: 'colonSeparatedMultimapStringString' }]
const features = (...values: string[]) => {
  const table = { component: 'a', definitions, implemented: new Set(['feature-gates']) }
  const flags = parseFlags(
    table,
    values.map((value) => `--feature-gates=${value}`),
  )
  return featuresOf(flags, { component: 'a', switched: ['WatchList'], logger: silentLogger })
}

describe('--feature-gates', () => {
  it('sets gates, and exports their state and stage as a metric', () => {
    const { isEnabled, measure } = features('kube:WatchList=false,NodeSwap=true', 'APIServingWithRoutine=T')
    expect(['WatchList', 'NodeSwap', 'APIServingWithRoutine', 'OpenAPIEnums'].map(isEnabled)).toEqual([false, true, true, true])
    const metrics = new Metrics()
    measure(metrics)
    const page = metrics.text()
    expect(page).toContain('kubernetes_feature_enabled{name="WatchList",stage="BETA"} 0')
    expect(page).toContain('kubernetes_feature_enabled{name="NodeSwap",stage=""} 1')
    expect(page.match(/^kubernetes_feature_enabled\{/gm)).toHaveLength(featureGates.size)
  })

  it("accepts the API server's gates on other components, with a warning", () => {
    const ignored = ignoredConfiguredGates(
      { WatchList: false, AtomicFIFO: false, PodLevelResources: false, AllBeta: false },
      { component: 'a' },
    )
    expect(ignored.filter(({ impact }) => impact === changesResult).map(({ setting }) => setting)).toEqual([
      'featureGates.PodLevelResources',
      'featureGates.AllBeta',
    ])
    expect(ignored).toHaveLength(4)
    expect(() => features('APIServerIdentity=false')).not.toThrow()
  })

  it.each<[string, string]>([
    ['Nonsense=true', 'unrecognized feature gate: Nonsense'],
    ['WatchList', 'missing bool value for WatchList'],
    ['WatchList=maybe', 'invalid value of WatchList=maybe'],
    ['NodeSwap=false', 'cannot set feature gate NodeSwap to false, feature is locked to true'],
    ['KMSv1=true', 'not implemented in Quorate'],
    ['HPAScaleToZero=false', 'not implemented in Quorate'],
    ['AllBeta=false', 'not implemented in Quorate'],
    ['ComponentSLIs=true', 'unrecognized feature gate: ComponentSLIs'],
    ['DeclarativeValidationTakeover=true', 'feature is locked to false'],
    ['constructor=true', 'unrecognized feature gate'],
  ])('rejects %s', (value, why) => expect(() => features(value)).toThrow(why))
})
