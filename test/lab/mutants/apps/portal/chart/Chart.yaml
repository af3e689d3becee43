apiVersion: v2
name: portal
version: 1.3.0
