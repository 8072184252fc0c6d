name: A pull request previews production with read-only credentials and no secrets
rules: [I1, I4, I7]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      read_credentials: { NEON_API_KEY: NEON_READ_KEY }
secrets: { NEON_READ_KEY: "napi_read_only_key_of_production_0001" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
  - { id: env, adapter: vercel, op: env, target: production, values: { FEATURE: "on" }, environments: [production] }
steps:
  - open: feat
    expect:
      runs: [complete, complete]
      kind: plan
      environment: production
      neon: [preview]
      vercel: {}
      lines:
        { db: create, env: { status: pending, waitingFor: the merge, notes: { planned after merge: "~VERCEL_TOKEN" } } }
      check:
        conclusion: success
        title: "Plan: 1 to create, 1 line pending"
        says: ["a preview of the changes after the merge", "no secrets were read"]
  - close: true
    expect: { runs: [complete], neon: [] }
