/** On a machine without etcd, `quorate up --etcd` would download it. Nothing can listen on this port, so such a test fails instead. */
process.env['QUORATE_ETCD_MIRROR'] ??= 'http://127.0.0.1:0'
