source: https://gridworkz.com/docs/troubleshoot/app-run-problem/
symptom: MySQL exits as it starts.
cause: No root password is set.
objects:
  Deployment/mysql:
    {
      sim:
        {
          exit-code: "1",
          logs: "[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified\n    You need to specify one of the following as an environment variable:\n    - MYSQL_ROOT_PASSWORD\n    - MYSQL_ALLOW_EMPTY_PASSWORD\n    - MYSQL_RANDOM_ROOT_PASSWORD",
        },
    }
expect: [MYSQL_ROOT_PASSWORD|password option]
