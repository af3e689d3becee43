source: https://github.com/robusta-dev/holmesgpt/tree/master/tests/llm/fixtures/test_ask_holmes/163_app_timeout_dependency
symptom: A ready client has processed nothing since it was installed.
cause: Its requests time out.
objects:
  Deployment/client:
    sim:
      logs: |
        INFO starting
        ERROR request failed: timed out
        ERROR request failed: timed out
        ERROR request failed: timed out
expect: ["client", "timed out"]
