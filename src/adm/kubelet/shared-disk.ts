/** Local nodes share this machine's disk. The default thresholds are percentages, and would evict pods with many gigabytes free. */
export const sharedDiskSettings = {
  evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '500Mi', 'imagefs.available': '500Mi' },
  imageGCHighThresholdPercent: 100,
}

/** The text that a lab appends to a kubelet's file for each of these settings, if the file lacks it. */
export const sharedDiskLines: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(sharedDiskSettings).map(([name, value]) => [
    name,
    `# The lab added this, because its hosts share one disk.\n${name}: ${JSON.stringify(value)}`,
  ]),
)
