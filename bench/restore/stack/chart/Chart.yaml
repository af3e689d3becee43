apiVersion: v2
name: server
description: One server with a Service.
version: 1.0.0
