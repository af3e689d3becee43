import type { Check } from '../../../findings/check.js'
import { addonCoverage } from './addon-coverage.js'
import { addonPermissions } from './addon-permissions.js'
import { coredns } from './coredns.js'
import { kubeProxy, networkAddon } from './daemons.js'
import { dnsService } from './dns-service.js'
import { kubeletDns } from './kubelet-dns.js'
import { kubeletReachability } from './kubelet-reachability.js'
import { podCidrs } from './pod-cidrs.js'

/** The checks of the cluster's own network services. */
export const addonChecks: readonly Check[] = [
  coredns,
  dnsService,
  kubeletDns,
  kubeProxy,
  networkAddon,
  addonPermissions,
  addonCoverage,
  podCidrs,
  kubeletReachability,
]
