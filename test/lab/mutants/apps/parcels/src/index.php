<?php
// Routes the requests of the tracking API.

require __DIR__ . '/clients.php';

function shipment(string $id): ?string
{
    file_put_contents(setting('AUDIT_LOG'), time() . " $id\n", FILE_APPEND);
    $query = ['key' => setting('LEDGER_PREFIX') . $id];
    $found = ledger('range', $query);
    if (!isset($found['kvs'])) {
        // A new pod of the ledger starts empty.
        importShipments();
        $found = ledger('range', $query);
    }
    return isset($found['kvs']) ? base64_decode($found['kvs'][0]['value']) : null;
}

function quote(string $zone): ?string
{
    $prices = parse_ini_file(setting('TARIFF_FILE'));
    if (!isset($prices[$zone])) {
        return null;
    }
    return cached("quote:$zone", fn () => json_encode(['price' => (float) $prices[$zone], 'currency' => setting('CURRENCY')]));
}

$path = parse_url($_SERVER['REQUEST_URI'], PHP_URL_PATH);
header('Content-Type: application/json');
try {
    $body = match (1) {
        preg_match('#^/ping$#', $path) => '"pong"',
        preg_match('#^/v1/shipments/(\w+)$#', $path, $parts) => shipment($parts[1]),
        preg_match('#^/v1/quotes/(\w+)$#', $path, $parts) => quote($parts[1]),
        default => null,
    };
    http_response_code($body === null ? 404 : 200);
    echo $body ?? '{"error":"not found"}';
} catch (Throwable $error) {
    error_log("tracker.ERROR: GET $path: {$error->getMessage()}");
    http_response_code(500);
    echo '{"error":"internal error"}';
}
