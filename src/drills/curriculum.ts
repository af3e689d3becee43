/** The items of the CKA curriculum that took effect in February 2025, paraphrased, with the IDs of the drills that practice each. */
import type { Domain } from './drill.js'

export interface CurriculumItem {
  readonly domain: string
  readonly topic: string
  readonly ids: readonly string[]
}

const topics: Readonly<Record<Domain, Readonly<Record<string, string>>>> = {
  troubleshooting: {
    'Failures of nodes and whole clusters':
      'wishlist nightshift warehouse dispatch scales forklift parcels barcodes packing courier pallets customs giftwrap',
    'Failures of control plane components':
      'standstill audit campaign freight cashbook sorting ledger restock backlog stocktake pickers tills',
    'Resource usage of nodes and applications': 'forecast archive thumbnails crawler',
    'Container logs': 'receipts sizeguide clickstream',
    'Failures of Services and the network': 'cart search storefinder release popups kiosks',
  },
  architecture: {
    'Permissions with RBAC': 'prices helpdesk costreport bookkeeper',
    'Getting hosts ready for an installation': 'unboxing engineroom',
    'Building and running a cluster with kubeadm': 'opening homecoming doorbell nameplate badge logbook strongbox',
    'Upgrades, backups and other maintenance': 'patchday springclean fanswap anniversary yearend pricelists',
    'Control planes with several nodes': 'deputy expansion relocation turnstile nightshift blackout',
    'Installing with Helm and Kustomize': 'giftcards bonuspoints ratings preview',
    'Plugins for networks, storage and runtimes': 'cabling engineroom couriers uploads',
    'Custom resources and operators': 'discounts',
  },
  networking: {
    'Traffic between pods': 'couriers engraving lockers depot terminals',
    NetworkPolicies: 'cardvault chatbot',
    'Types of Services, and their endpoints': 'selfservice pagecache mainframe',
    'Gateways and routes': 'mobileapp outlet',
    'Ingresses and their controllers': 'magazine members',
    'Cluster DNS with CoreDNS': 'brands currencies wholesale intranet',
  },
  workloads: {
    'Rollouts and rollbacks': 'shopfront vouchers postage',
    'Settings in ConfigMaps and Secrets': 'mailer payments',
    Autoscaling: 'flashsale',
    'Controllers and probes that keep applications running': 'newsletter thermometers salesdigest orderqueue storefinder',
    'Admission, limits and placement of pods': 'prototypes checkout returns recommendations pictures stock fraudcheck registers',
  },
  storage: {
    'StorageClasses and provisioners': 'drafts scans uploads orderqueue invoices',
    'Kinds of volumes, and how they are accessed and reclaimed': 'brochures contracts',
    'PersistentVolumes and PVCs': 'manuals videos warranties',
  },
}

/** The parts of these items that no drill practices. */
export const uncoveredTopics = 'LoadBalancer Services, installing an operator, CSI drivers and Ingress controllers'

export const curriculum: readonly CurriculumItem[] = Object.entries(topics).flatMap(([domain, items]) =>
  Object.entries(items).map(([topic, ids]) => ({ domain, topic, ids: ids.match(/\S+/g) ?? [] })),
)
