import type { Check } from '../../findings/check.js'
import type { Hosts } from '../host.js'
import { hostAddress } from './address.js'
import { cni } from './cni.js'
import { firewall } from './firewall/firewall.js'
import { peers } from './peers.js'
import { resolver } from './resolver.js'
import { routes } from './routes.js'
import { sysctls } from './sysctls.js'

/** The checks of each node's network. */
export const networkChecks: readonly Check<Hosts>[] = [hostAddress, cni, sysctls, firewall, routes, peers, resolver]
