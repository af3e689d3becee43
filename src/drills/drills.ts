import { bookkeeper } from './access/bookkeeper.js'
import { costreport } from './access/costreport.js'
import { helpdesk } from './access/helpdesk.js'
import { prices } from './access/prices.js'
import { audit } from './cluster/audit.js'
import { campaign } from './cluster/campaign.js'
import { blackout } from './cluster/etcd/blackout.js'
import { stocktake } from './cluster/etcd/stocktake.js'
import { fanswap } from './cluster/fanswap.js'
import { nightshift } from './cluster/nightshift.js'
import { release, standstill } from './cluster/processes.js'
import { warehouse } from './cluster/warehouse.js'
import type { Drill } from './drill.js'
import { networkDrills } from './hosts/network/drills.js'
import { pkiDrills } from './hosts/pki/drills.js'
import { pressureDrills } from './hosts/pressure/drills.js'
import { hostTasks } from './hosts/tasks/drills.js'
import { workerDrills } from './hosts/worker/drills.js'
import { controlPlaneDrills } from './hosts/control-plane/drills.js'
import { serviceDrills } from './hosts/services/drills.js'
import { cardvault } from './network/cardvault.js'
import { cart } from './network/cart.js'
import { chatbot } from './network/chatbot.js'
import { magazine } from './network/magazine.js'
import { mainframe } from './network/mainframe.js'
import { members } from './network/members.js'
import { mobileapp } from './network/mobileapp.js'
import { outlet } from './network/outlet.js'
import { pagecache } from './network/pagecache.js'
import { search } from './network/search.js'
import { selfservice } from './network/selfservice.js'
import { bonuspoints } from './packaging/bonuspoints.js'
import { discounts } from './packaging/discounts.js'
import { giftcards } from './packaging/giftcards.js'
import { preview } from './packaging/preview.js'
import { ratings } from './packaging/ratings.js'
import { brochures } from './storage/brochures.js'
import { contracts } from './storage/contracts.js'
import { drafts } from './storage/drafts.js'
import { invoices } from './storage/invoices.js'
import { manuals } from './storage/manuals.js'
import { orderqueue } from './storage/orderqueue.js'
import { scans } from './storage/scans.js'
import { videos } from './storage/videos.js'
import { warranties } from './storage/warranties.js'
import { forecast } from './troubleshooting/forecast.js'
import { receipts } from './troubleshooting/receipts.js'
import { sizeguide } from './troubleshooting/sizeguide.js'
import { storefinder } from './troubleshooting/storefinder.js'
import { checkout } from './workloads/checkout.js'
import { clickstream } from './workloads/clickstream.js'
import { flashsale } from './workloads/flashsale.js'
import { fraudcheck } from './workloads/fraudcheck.js'
import { mailer } from './workloads/mailer.js'
import { newsletter } from './workloads/newsletter.js'
import { payments } from './workloads/payments.js'
import { pictures } from './workloads/pictures.js'
import { postage } from './workloads/postage.js'
import { prototypes } from './workloads/prototypes.js'
import { recommendations } from './workloads/recommendations.js'
import { registers } from './workloads/registers.js'
import { returns } from './workloads/returns.js'
import { salesdigest } from './workloads/salesdigest.js'
import { shopfront } from './workloads/shopfront.js'
import { stock } from './workloads/stock.js'
import { thermometers } from './workloads/thermometers.js'
import { vouchers } from './workloads/vouchers.js'
import { wishlist } from './workloads/wishlist.js'

/** All drills, in the order of `quorate drill list`. */
export const drills: readonly Drill[] = [
  payments,
  shopfront,
  recommendations,
  newsletter,
  wishlist,
  vouchers,
  checkout,
  pictures,
  stock,
  returns,
  cart,
  search,
  invoices,
  prices,
  receipts,
  forecast,
  sizeguide,
  storefinder,
  helpdesk,
  costreport,
  bookkeeper,
  giftcards,
  bonuspoints,
  ratings,
  preview,
  discounts,
  fanswap,
  selfservice,
  pagecache,
  mainframe,
  cardvault,
  chatbot,
  magazine,
  members,
  mobileapp,
  outlet,
  postage,
  mailer,
  registers,
  salesdigest,
  flashsale,
  clickstream,
  fraudcheck,
  thermometers,
  prototypes,
  manuals,
  drafts,
  contracts,
  videos,
  brochures,
  scans,
  orderqueue,
  warranties,
  nightshift,
  release,
  warehouse,
  standstill,
  audit,
  campaign,
  blackout,
  stocktake,
  ...networkDrills,
  ...workerDrills,
  ...pressureDrills,
  ...pkiDrills,
  ...controlPlaneDrills,
  ...serviceDrills,
  ...hostTasks,
]
