// A preload that moves the clock of one command by WRONG_CLOCK_HOURS. The programs that the command starts keep the real clock.
const offsetMs = Number(process.env.WRONG_CLOCK_HOURS) * 3_600_000
const now = Date.now
Date.now = () => now() + offsetMs
delete process.env.NODE_OPTIONS
