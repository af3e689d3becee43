/**
 * Gives the demo image an nslookup that follows the search domains. Since version 1.29, BusyBox skips them for a name with a dot, such as
 * kubernetes.default, and fails for a name without one unless every domain has it.
 */

/**
 * Returns a copy of BusyBox that finds `nslookup` and `busybox` on the PATH. A static build would run its own applets instead. Their new
 * names have the same lengths, and the same places in the sorted table of applets.
 */
export function withoutNslookup(binary: Uint8Array): Uint8Array {
  const text = Buffer.from(binary).toString('latin1')
  return Buffer.from(text.replaceAll('\0nslookup\0', '\0nslookbb\0').replaceAll('\0busybox\0', '\0busybbb\0'), 'latin1')
}

/** The body of /bin/nslookup. It prints the answer for the first name that exists. */
export const nslookupScript = `set -f
lookup='/bin/busybox nslookup'
name= server= domains= ndots=1
for word; do
  case $word in
    -*) lookup="$lookup $word" ;;
    *) if [ -z "$name" ]; then name=$word; else server="$server $word"; fi ;;
  esac
done
while read -r key values || [ -n "$key" ]; do
  case "$key $values" in
    search*) domains=$values ;;
    options*ndots:*) ndots=\${values##*ndots:}; ndots=\${ndots%% *} ;;
  esac
done < /etc/resolv.conf

# An address, an absolute name and a name with enough dots or a search domain need no search.
case $name in *. | *:*) domains= ;; *[!0-9.]*) ;; *) domains= ;; esac
dots=\${name//[!.]/}
[ \${#dots} -lt "$ndots" ] || domains=
for domain in $domains; do case $name in *."$domain") domains= ;; esac; done

for domain in $domains; do
  answer=$($lookup "$name.$domain" $server)
  status=$?
  case $answer in *"server can't find"*) continue ;; esac
  printf '%s\\n\\n' "$answer"
  exit $status
done
exec $lookup $name $server`
