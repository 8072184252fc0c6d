name: A denial fails the merge preview and is commented, although another line cannot be planned yet
rules: [I1, I4]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      read_credentials: { NEON_API_KEY: NEON_READ_KEY }
      rules:
        - { name: no copies, match: { op: neon.branch, address: "*copy*" }, then: deny }
        - { name: keep settings, match: { op: vercel.env, action: update }, then: deny }
secrets: { NEON_READ_KEY: napi_read_only_key_of_production_0001 }
plan:
  - { id: db, adapter: neon, op: branch, name: copy }
  - &env { id: env, adapter: vercel, op: env, target: production, values: { FEATURE: "on" } }
steps:
  - open: feat
    expect:
      kind: plan
      status: failed
      problem: RULE_DENIED
      check: { conclusion: failure, title: Denied by a rule, says: [no copies, "branch:copy", may still deny it] }
      comment: [its release will be denied, no copies, "branch:copy"]
  - push: true
    plan: [{ id: db, adapter: neon, op: branch, name: live }, *env]
    expect: { status: complete, check: success, comment: [Partly planned, "!will be denied"] }
