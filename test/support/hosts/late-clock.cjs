// Preload this with NODE_OPTIONS=--require=... to set a process's clock back ten minutes. Hosts share the real clock, which must not change.
const now = Date.now
Date.now = () => now() - 600_000
