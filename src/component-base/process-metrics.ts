/** The build and process metrics that every component exports, under their Kubernetes names. */
import { Metrics } from '../base/metrics.js'
import { gitVersion, platformName } from '../api/version.js'

export function componentMetrics(version = gitVersion): Metrics {
  const metrics = new Metrics()
  const build = ['build_date', 'compiler', 'git_commit', 'git_tree_state', 'git_version', 'go_version', 'major', 'minor', 'platform']
  const [major = '', minor = ''] = version.slice(1).split('.')
  metrics
    .gauge('kubernetes_build_info', 'Version information in the labels. The value is always 1.', build)
    .set(['', `node ${process.version}`, '', '', version, '', major, minor, platformName], 1)
  const startedSeconds = Date.now() / 1000 - process.uptime()
  metrics.gaugeOf('process_start_time_seconds', 'Time at which the process started, in seconds since the Unix epoch.', [], () => [
    [[], startedSeconds],
  ])
  metrics.gaugeOf('process_resident_memory_bytes', 'Resident memory of the process, in bytes.', [], () => [[[], process.memoryUsage.rss()]])
  metrics.gaugeOf('process_cpu_seconds_total', 'User and system CPU time of the process, in seconds.', [], () => {
    const { user, system } = process.cpuUsage()
    return [[[], (user + system) / 1e6]]
  })
  return metrics
}
