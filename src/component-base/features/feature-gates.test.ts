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
  return featuresOf(flags, { component: 'a', switched: ['APIServerIdentity'], logger: silentLogger })
}

describe('--feature-gates', () => {
  it('sets gates, and exports their state and stage as a metric', () => {
    const { isEnabled, measure } = features('kube:APIServerIdentity=false,PodLevelResources=true', 'APIServingWithRoutine=T')
    expect(['APIServerIdentity', 'PodLevelResources', 'APIServingWithRoutine', 'OpenAPIEnums'].map(isEnabled)).toEqual([
      false,
      true,
      true,
      true,
    ])
    const metrics = new Metrics()
    measure(metrics)
    const page = metrics.text()
    expect(page).toContain('kubernetes_feature_enabled{name="APIServerIdentity",stage="BETA"} 0')
    expect(page).toContain('kubernetes_feature_enabled{name="PodLevelResources",stage=""} 1')
    expect(page.match(/^kubernetes_feature_enabled\{/gm)).toHaveLength(featureGates.size)
  })

  it("accepts the API server's gates on other components, with a warning", () => {
    const ignored = ignoredConfiguredGates(
      { APIServerIdentity: false, AtomicFIFO: false, HPAScaleToZero: false, AllBeta: false },
      { component: 'a' },
    )
    expect(ignored.filter(({ impact }) => impact === changesResult).map(({ setting }) => setting)).toEqual([
      'featureGates.HPAScaleToZero',
      'featureGates.AllBeta',
    ])
    expect(ignored).toHaveLength(4)
    expect(() => features('APIServerIdentity=false')).not.toThrow()
  })

  it.each<[string, string]>([
    ['Nonsense=true', 'unrecognized feature gate: Nonsense'],
    ['APIServerIdentity', 'missing bool value for APIServerIdentity'],
    ['APIServerIdentity=maybe', 'invalid value of APIServerIdentity=maybe'],
    ['PodLevelResources=false', 'cannot set feature gate PodLevelResources to false, feature is locked to true'],
    ['NodeSwap=true', 'unrecognized feature gate: NodeSwap'],
    ['WatchList=false', 'feature is locked to true'],
    ['KMSv1=true', 'not implemented in Quorate'],
    ['HPAScaleToZero=false', 'not implemented in Quorate'],
    ['AllBeta=false', 'not implemented in Quorate'],
    ['ComponentSLIs=true', 'unrecognized feature gate: ComponentSLIs'],
    ['DeclarativeValidationTakeover=true', 'feature is locked to false'],
    ['constructor=true', 'unrecognized feature gate'],
  ])('rejects %s', (value, why) => expect(() => features(value)).toThrow(why))
})
