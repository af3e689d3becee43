<?php
// Clients for the services that the tracker depends on.

set_error_handler(fn (int $level, string $message) => throw new ErrorException($message, 0, $level));

function setting(string $name): string
{
    return getenv($name) ?: throw new RuntimeException("environment variable $name is not set");
}

function fetchJson(string $url, array $http, array $ssl): array
{
    $context = stream_context_create(['http' => $http + ['timeout' => 2], 'ssl' => $ssl]);
    // A failed connection raises several warnings, and only the first has the details of a TLS error.
    $warnings = [];
    set_error_handler(function (int $level, string $message) use (&$warnings) {
        $warnings[] = trim($message);
    });
    $body = file_get_contents($url, false, $context);
    restore_error_handler();
    if ($body === false) {
        throw new RuntimeException(implode('; ', $warnings));
    }
    return json_decode($body, true, flags: JSON_THROW_ON_ERROR);
}

function ledger(string $operation, array $fields): array
{
    $tls = setting('LEDGER_TLS_DIR');
    return fetchJson(
        setting('LEDGER_URL') . "/v3/kv/$operation",
        ['method' => 'POST', 'header' => 'Content-Type: application/json', 'content' => json_encode(array_map('base64_encode', $fields))],
        ['cafile' => "$tls/ca.crt", 'local_cert' => "$tls/tls.crt", 'local_pk' => "$tls/tls.key"],
    );
}

/** Returns the number of shipments that it copied to the ledger. */
function importShipments(): int
{
    $shipments = json_decode(file_get_contents(setting('SHIPMENTS_FILE')), true, flags: JSON_THROW_ON_ERROR);
    foreach ($shipments as $id => $shipment) {
        ledger('put', ['key' => setting('LEDGER_PREFIX') . $id, 'value' => json_encode($shipment)]);
    }
    return count($shipments);
}

/** Keys are sharded over the pods of memcached, so the client needs their addresses. */
function cacheServers(): array
{
    $account = '/var/run/secrets/kubernetes.io/serviceaccount';
    $api = 'https://' . setting('KUBERNETES_SERVICE_HOST') . ':' . setting('KUBERNETES_SERVICE_PORT');
    $path = '/apis/discovery.k8s.io/v1/namespaces/' . setting('POD_NAMESPACE') . '/endpointslices';
    $slices = fetchJson(
        "$api$path?labelSelector=kubernetes.io/service-name=" . setting('MEMCACHED_SERVICE'),
        ['header' => 'Authorization: Bearer ' . file_get_contents("$account/token")],
        ['cafile' => "$account/ca.crt"],
    );
    $servers = [];
    foreach ($slices['items'] as $slice) {
        foreach ($slice['endpoints'] ?? [] as $endpoint) {
            if ($endpoint['conditions']['ready']) {
                $servers[] = "tcp://{$endpoint['addresses'][0]}:{$slice['ports'][0]['port']}";
            }
        }
    }
    sort($servers);
    return $servers ?: throw new RuntimeException('no memcached servers available');
}

function cached(string $key, callable $compute): string
{
    $servers = cacheServers();
    $socket = stream_socket_client($servers[crc32($key) % count($servers)], timeout: 2);
    stream_set_timeout($socket, 2);
    $store = function (string $key, string $value) use ($socket) {
        fwrite($socket, "set $key 0 " . (int) setting('QUOTE_TTL_SECONDS') . ' ' . strlen($value) . "\r\n$value\r\n");
        $reply = trim(fgets($socket));
        if ($reply !== 'STORED') {
            throw new RuntimeException("memcached: $reply");
        }
    };
    // The text protocol authenticates with a first "set".
    $store('auth', setting('MEMCACHED_USERNAME') . ' ' . setting('MEMCACHED_PASSWORD'));
    fwrite($socket, "get $key\r\n");
    if (str_starts_with(fgets($socket), 'VALUE')) {
        return trim(fgets($socket));
    }
    $value = $compute();
    $store($key, $value);
    return $value;
}
