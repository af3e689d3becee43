// Sends a command's connections to an API server through unavailable-proxy.mjs on the same host. Its child processes are not affected.
const { Socket } = require('node:net')

const { connect } = Socket.prototype
Socket.prototype.connect = function (...args) {
  // net.connect passes its normalized arguments as one array.
  const [options] = args.flat()
  if (Number(options?.port) === 6443) options.port = 7443
  return connect.apply(this, args)
}
