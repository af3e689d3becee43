apiVersion: v2
name: parcels
description: Shipment tracking and quotes
version: 0.8.2
appVersion: 3.12.0
