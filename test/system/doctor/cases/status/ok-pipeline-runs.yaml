source: https://github.com/tektoncd/pipeline
symptom: Two runs did not succeed.
cause: One was repeated, and the other was canceled.
objects:
  Widget/build-x7k2p: { status: { conditions: [{ type: Succeeded, status: "False", reason: Failed }], completionTime: $AGO(30) } }
  Widget/build-bqzvw: { status: { conditions: [{ type: Succeeded, status: "True" }], completionTime: $AGO(20) } }
  Widget/lint: { status: { conditions: [{ type: Succeeded, status: "False", reason: Cancelled }], completionTime: $AGO(20) } }
expect: healthy
