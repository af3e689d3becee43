/** Disk pressure. The kubelet's directory gets a file system of 64 MiB in memory, and a service writes 56 MiB to it. */
import { sh } from '../../../base/shell-word.js'
import type { Drill } from '../../drill.js'
import { saveFile } from '../host-files.js'
import { workerDrill } from '../worker/worker-drill.js'
import { configureKubelet, pressureFault, pressureRules, readConditions } from './pressure-fault.js'
import { addService, type HostService, printedSymptoms } from './services.js'

const root = '/var/lib/kubelet'
const exportDirectory = `${root}/order-archive`
const thresholdMib = 16

/**
 * The images stay on another file system, so the kubelet deletes none of them. The existing directories are mounted into the new file
 * system, so pods keep their volumes. The script reaches them through its working directory, which the new mount does not cover.
 */
const smallDisk: HostService = {
  name: 'quorate-drill-disk',
  unit: `[Unit]
Description=Small disk for a Quorate drill (not the fault)
Before=kubelet.service order-archive.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/quorate-drill-disk
ExecStopPost=/usr/local/sbin/quorate-drill-disk stop`,
  script: `if [ "$1" = stop ]; then
  grep -q '^kubelet-disk ' /proc/self/mounts || exit 0
  # Otherwise, the unmount would propagate to the volumes of pods.
  mount --make-rprivate ${root}
  exec umount --lazy ${root}
fi
cd ${root}
rm -rf ${exportDirectory}
mount -t tmpfs -o size=64m,mode=755 kubelet-disk ${root}
for entry in *; do
  if [ -d "$entry" ]; then
    mkdir "${root}/$entry"
    mount --no-canonicalize --rbind "./$entry" "${root}/$entry"
  else
    cp -a "./$entry" ${root}/
  fi
done`,
}

const orderArchive: HostService = {
  name: 'order-archive',
  unit: `[Unit]
Description=Local copies of the order archive, which is now in object storage

[Service]
ExecStart=/usr/local/sbin/order-archive
Restart=always`,
  settings: '# The number of days to keep on this node, up to 14.\nDAYS=14\n',
  script: `while :; do
  . /etc/default/order-archive
  mkdir -p ${exportDirectory}
  for day in $(seq 14); do
    file=${exportDirectory}/orders-$day.dump
    if [ $day -gt "$DAYS" ]; then rm -f $file; elif [ ! -s $file ]; then head -c 4M /dev/zero > $file; fi
  done
  sleep 2
done`,
}

/** 12 days take 48 MiB, which leaves less than the threshold. */
const hostTest = `
[ "$(df --block-size=1M --output=avail ${root} | tail -n 1)" -gt ${thresholdMib} ] || echo 'is still short of a resource'
systemctl is-active -q ${smallDisk.name} || echo 'needs the service ${smallDisk.name}, which is part of the lab'
if systemctl is-enabled -q order-archive && ! systemctl is-active -q order-archive && [ -x /usr/local/sbin/order-archive ]; then
  if (. /etc/default/order-archive; [ "$DAYS" -ge 12 ]); then echo 'would have the same problem after a reboot'; fi
fi`

export const archive: Drill = {
  ...workerDrill,
  id: 'archive',
  level: 2,
  title: 'The order history was thrown off its node',
  complaint: `The Deployment history must run on worker-1, but its pod was terminated and the new one does not start. All orders are safe in object storage, so the node needs no copies of them. ${pressureRules}`,
  hints: [
    readConditions,
    `The kubelet watches the file system of ${root}. On worker-1, use df and du to see what fills it.`,
    'If deleted files come back, find their writer: systemctl list-units --type=service',
  ],
  solution: {
    fault: `The service order-archive on worker-1 filled the file system of ${root}. The kubelet reported DiskPressure and evicted pods, which freed no space.`,
    find: [
      'kubectl describe node worker-1',
      sh`quorate ssh worker-1 -- df -h ${root}`,
      sh`quorate ssh worker-1 -- du -xh ${root}`,
      'quorate ssh worker-1 -- systemctl status order-archive',
    ],
    mend: ['quorate ssh worker-1 -- systemctl disable --now order-archive', sh`quorate ssh worker-1 -- rm -rf ${exportDirectory}`],
  },
  ...pressureFault({
    condition: 'DiskPressure',
    victim: 'history',
    services: [orderArchive.name, smallDisk.name],
    async shrink(context, node) {
      // The small disk starts with a copy of the kubelet's files at each boot.
      await configureKubelet(context, node, { evictionHard: { 'nodefs.available': `${thresholdMib}Mi` } })
      await saveFile(context, node, exportDirectory)
      await addService(context, node, smallDisk)
    },
    consume: (context, node) => addService(context, node, orderArchive),
    symptoms: (context, node) => printedSymptoms(context, node, hostTest),
  }),
}
