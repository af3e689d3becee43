/** Local nodes share this machine's disk. The default thresholds are percentages, and would evict pods with many gigabytes free. */
export const sharedDiskSettings = {
  evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '500Mi', 'imagefs.available': '500Mi' },
  imageGCHighThresholdPercent: 100,
}
