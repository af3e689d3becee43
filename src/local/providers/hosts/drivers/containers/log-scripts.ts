/** The scripts that read logs in a container. */

/** A prefix that ends a program when its input ends. Otherwise the engine leaves a program running after its client has gone. */
export const untilInputEnds: readonly string[] = [
  'sh',
  '-c',
  // timeout passes the signal on to all of the program's children.
  'exec 3<&0; timeout 0 "$@" & program=$!; (read -r _ <&3; kill $program) > /dev/null 2>&1 & wait $program; code=$?; kill $! 2> /dev/null; exit $code',
  'sh',
]

export const noLogText = 'no log'

/** Arguments: the start of the pods' directory names, the value of `tail -n`, and whether to follow the log and its successors. */
export const podLogScript = `prefix=$1 lines=$2
newest() { ls -t /var/log/pods/"$prefix"*/*/*.log 2> /dev/null | head -n 1; }
file=$(newest)
[ -n "$file" ] || { echo ${noLogText} >&2; exit 1; }
[ "$3" = true ] || exec tail -n "$lines" "$file"
while :; do
  tail -n "$lines" -F "$file" 2> /dev/null &
  while next=$(newest); [ "\${next:-$file}" = "$file" ]; do sleep 0.5; done
  kill $!
  file=$next lines=+1
done`

/** Prints a tar archive of /var/log without the journal. tar exits with 1 if a file grows or disappears while it reads. */
export const logArchiveScript = 'tar -c -f - -C /var/log --exclude=./journal --hard-dereference . || [ $? = 1 ]'
