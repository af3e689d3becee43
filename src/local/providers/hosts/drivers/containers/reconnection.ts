/**
 * `network disconnect` deletes a container's interface, and with it the addresses, routes and rules that the boot has added.
 * `network connect` creates a new one, which can have another name and another address.
 */
import { findInterface } from '../../addresses.js'
import { inBackground } from './background.js'

/**
 * Returns a part of a boot script, which runs `commands` in the background each time that the engine has replaced $interface. The engine
 * adds the default route last, and fails if the interface changes before that. A user's own changes to the interface stay.
 */
export function onReconnection(commands: string): string {
  return inBackground(`set +e
  link_index() { ip -oneline link show dev "$interface" | cut -d : -f 1; }
  index=$(link_index)
  while read -r -u 3; do
    ${findInterface('RANGE')}
    [ -n "$interface" ] && [ "$(link_index)" != "$index" ] && [ -n "$(ip -4 route show default)" ] || continue
    index=$(link_index)
    ${commands}
  done 3< <(exec ip -4 monitor route)`)
}
