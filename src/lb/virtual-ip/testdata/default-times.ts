/** The defaults of the flags of `quorate virtual-ip`. */
export const defaultTimes = { leaseDurationMs: 3_000, renewDeadlineMs: 2_000, retryPeriodMs: 500 }
