/** Returns a part of a boot script, which starts `commands` so that they outlive the boot. systemd hangs up the terminal when it starts. */
export function inBackground(commands: string): string {
  return `trap '' HUP
(${commands}) < /dev/null &> /dev/null &
trap - HUP`
}
