<?php
// Loads the shipments into the ledger, which may still be starting.

require __DIR__ . '/clients.php';

for ($attempt = 1; $attempt <= 30; $attempt++) {
    try {
        echo 'seed: loaded ' . importShipments() . " shipments\n";
        exit(0);
    } catch (RuntimeException $error) {
        error_log("seed: attempt $attempt failed: {$error->getMessage()}");
        sleep(1);
    }
}
exit(1);
