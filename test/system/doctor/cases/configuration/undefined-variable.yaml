source: https://github.com/projectcontour/contour/issues/1122
symptom: A proxy rejects its own arguments.
cause: An argument refers to a variable that is not defined, so it stays unexpanded.
objects:
  Deployment/proxy:
    container: { args: ["--xds-port=$(XDS_SERVICE_PORT)"] }
    sim: { exit-code: "1", logs: 'error: parsing "$(XDS_SERVICE_PORT)": invalid syntax' }
expect: [XDS_SERVICE_PORT, not defined|does not define]
