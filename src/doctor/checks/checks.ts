import type { Check } from '../findings/check.js'
import { withPodRetry } from '../findings/retries.js'
import { accessDenied } from './application/access-denied.js'
import { crashLoop } from './application/crash-loop.js'
import { evicted } from './application/evicted.js'
import { imagePull } from './application/image-pull.js'
import { initBlocked } from './application/init-blocked.js'
import { listeningAddress } from './application/listening-address.js'
import { loggedFailures } from './application/logged-failures.js'
import { missingConfig } from './application/missing-config.js'
import { notReady } from './application/not-ready.js'
import { podSettings } from './application/pod-settings.js'
import { explainedByPodSpec } from './application/pod-spec.js'
import { readinessGate } from './application/readiness-gate.js'
import { roleBindings } from './application/role-bindings.js'
import { sandboxFailed } from './application/sandbox-failed.js'
import { serverLimits } from './application/server-limits.js'
import { stuckTerminating } from './application/stuck-terminating.js'
import { tinyMemory } from './application/tiny-memory.js'
import { unexplained } from './application/unexplained.js'
import { apiHealth } from './control-plane/api-health.js'
import { unavailableApis } from './control-plane/api-services.js'
import { componentLogs } from './control-plane/component-logs.js'
import { componentPermissions } from './control-plane/component-permissions.js'
import { controllers } from './control-plane/controllers.js'
import { definitions } from './control-plane/definitions.js'
import { leaders } from './control-plane/leaders.js'
import { missingComponents } from './control-plane/missing-components.js'
import { redundancy } from './control-plane/redundancy.js'
import { signingRequests } from './control-plane/signing-requests.js'
import { staticPodCrashes } from './control-plane/static-pods.js'
import { terminatingNamespaces } from './control-plane/terminating-namespaces.js'
import { terminatingObjects } from './control-plane/terminating-objects.js'
import { webhooks } from './control-plane/webhooks.js'
import { addonChecks } from './network/addons/checks.js'
import { explainedByDnsWiring } from './network/dns-services.js'
import { dns } from './network/dns.js'
import { gatewayRoutes } from './network/gateway-routes.js'
import { gateways } from './network/gateways.js'
import { ingressClass } from './network/ingress-class.js'
import { ingressBackend, ingressConflict } from './network/ingress-routes.js'
import { ingressTls } from './network/ingress-tls.js'
import { loadBalancer } from './network/load-balancer.js'
import { networkPolicyApi } from './network/network-policy-api.js'
import { networkPolicyDns } from './network/network-policy-dns.js'
import { networkPolicyPeers } from './network/network-policy-peers.js'
import { networkPolicy, networkPolicyIngress, networkPolicyPorts } from './network/network-policy.js'
import { nodeNetwork } from './network/node-network.js'
import { proxyRoutes } from './network/proxy-routes.js'
import { serviceClients } from './network/service-clients.js'
import { serviceNoEndpoints } from './network/service-no-endpoints.js'
import { serviceForeignPods, servicePorts } from './network/service-ports.js'
import { serviceSelector } from './network/service-selector.js'
import { serviceTargets } from './network/service-targets.js'
import { nodeNotReady } from './node/not-ready.js'
import { nodePressure } from './node/pressure.js'
import { versionSkew } from './node/version-skew.js'
import { helmReleases } from './resources/helm-releases.js'
import { resourceStatus } from './resources/resource-status.js'
import { secretContents } from './secrets/secret-contents.js'
import { claimPending } from './storage/claim-pending.js'
import { mountFailed } from './storage/mount-failed.js'
import { autoscaler } from './workload/autoscaler.js'
import { createRefused } from './workload/create-refused.js'
import { cronJobSchedule } from './workload/cronjob-schedule.js'
import { disruptionBudget } from './workload/disruption-budget.js'
import { jobFailed } from './workload/job-failed.js'
import { jobStuck } from './workload/job-stuck.js'
import { pausedRollout } from './workload/paused-rollout.js'
import { spreadSelector } from './workload/spread-selector.js'
import { statefulRollout } from './workload/stateful-rollout.js'
import { statefulService } from './workload/stateful-service.js'
import { unavailable } from './workload/unavailable.js'
import { unmatchedSelectors } from './workload/unmatched-selectors.js'
import { unschedulable } from './workload/unschedulable.js'

/** Every check of a cluster, in the order of --list. */
export const checks: readonly Check[] = [
  withPodRetry(explainedByPodSpec(imagePull)),
  withPodRetry(explainedByPodSpec(crashLoop)),
  withPodRetry(explainedByPodSpec(missingConfig)),
  explainedByPodSpec(notReady),
  readinessGate,
  explainedByPodSpec(initBlocked),
  explainedByPodSpec(sandboxFailed),
  stuckTerminating,
  evicted,
  accessDenied,
  loggedFailures,
  serverLimits,
  roleBindings,
  podSettings,
  secretContents,
  listeningAddress,
  tinyMemory,
  withPodRetry(unavailable),
  pausedRollout,
  explainedByPodSpec(unschedulable),
  createRefused,
  jobFailed,
  jobStuck,
  cronJobSchedule,
  statefulService,
  statefulRollout,
  disruptionBudget,
  unmatchedSelectors,
  spreadSelector,
  autoscaler,
  resourceStatus,
  helmReleases,
  claimPending,
  mountFailed,
  explainedByDnsWiring(serviceSelector),
  explainedByDnsWiring(servicePorts),
  explainedByDnsWiring(serviceForeignPods),
  serviceNoEndpoints,
  serviceTargets,
  serviceClients,
  proxyRoutes,
  dns,
  ...addonChecks,
  networkPolicy,
  networkPolicyDns,
  networkPolicyPeers,
  networkPolicyPorts,
  networkPolicyIngress,
  networkPolicyApi,
  ingressBackend,
  ingressTls,
  ingressClass,
  ingressConflict,
  gateways,
  gatewayRoutes,
  loadBalancer,
  nodeNetwork,
  nodeNotReady,
  nodePressure,
  versionSkew,
  apiHealth,
  staticPodCrashes,
  componentLogs,
  missingComponents,
  leaders,
  redundancy,
  webhooks,
  unavailableApis,
  definitions,
  terminatingNamespaces,
  terminatingObjects,
  controllers,
  signingRequests,
  componentPermissions,
  unexplained,
]
