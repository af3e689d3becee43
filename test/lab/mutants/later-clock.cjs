// Preload this to set a process's clock forward by 11 minutes. The doctor leaves some young objects alone for ten.
const now = Date.now
Date.now = () => now() + 660_000
