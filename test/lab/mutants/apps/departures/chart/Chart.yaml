apiVersion: v2
name: departures
version: 0.4.0
