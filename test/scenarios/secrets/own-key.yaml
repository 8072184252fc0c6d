name: No policy can expose internal secrets or another environment's secrets
policy: { version: 1, environments: { preview: { secrets: ["aws-sm://*", "ssm://*"] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { A: { secret: aws-sm://lockkeeper/sealing-key } } }
steps:
  - open: feat
    expect:
      status: failed
      problem: { code: POLICY_DENIED, says: no policy can allow it }
      comment: ["Store the secret under `lockkeeper/preview/`", "!public address"]
      requests: 0
  - push: true
    plan:
      - id: env
        adapter: vercel
        op: env
        branch: feat
        values: { A: { secret: "ssm:///lockkeeper/production/KEY" } }
    expect: { status: failed, problem: { code: POLICY_DENIED, says: no policy can allow it }, requests: 0 }
