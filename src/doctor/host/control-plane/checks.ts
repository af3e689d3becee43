import type { Check } from '../../findings/check.js'
import type { Hosts } from '../host.js'
import { backups } from './backups.js'
import { componentConfiguration } from './configuration.js'
import { apiEndpoint } from './endpoint.js'
import { storeAlarms } from './etcd/alarms.js'
import { etcdMembers } from './etcd/members.js'
import { staticPodManifests } from './manifest-files.js'
import { mergeAcrossNodes } from './same-mistake.js'
import { componentServices } from './services.js'
import { webhookUrls } from './webhook-urls.js'

const merging = (check: Check<Hosts>): Check<Hosts> => ({ ...check, run: async (hosts) => mergeAcrossNodes(await check.run(hosts)) })

/** The checks of the control plane's manifests, its endpoint, etcd and its backups. */
export const controlPlaneChecks: readonly Check<Hosts>[] = [
  merging(staticPodManifests),
  merging(componentServices),
  merging(componentConfiguration),
  apiEndpoint,
  etcdMembers,
  storeAlarms,
  webhookUrls,
  backups,
]
