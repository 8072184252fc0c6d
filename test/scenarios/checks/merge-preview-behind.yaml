name: The merge preview of a branch that is behind plans the merge result, or says that there is a conflict
rules: [I1]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      read_credentials: { VERCEL_TOKEN: VERCEL_READ }
secrets: { VERCEL_READ: vercel_read_only_token_of_production }
plan: &one [{ id: vars, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - main: true
  - { command: approve $digest, as: robin }
  - { open: docs, files: { README.md: A typo less. } }
  - main: true
    plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: two, EXTRA: "on" } }]
  - { command: approve $digest, as: robin, expect: { status: complete } }
  - push: true
    on: docs
    plan: *one
    files: { README.md: Two typos less. }
  - minutes: 1
  - rerun: check
    on: docs
    expect: { kind: plan, environment: production, lines: { vars: unchanged }, drift: [] }
  - push: true
    on: docs
    plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: three } }]
    expect:
      check:
        conclusion: neutral
        title: No merge result to plan
        says: [behind main and conflicts with it, "!already applied"]
      comment: ["⚠️ Lockkeeper, `production` after merge: No merge result to plan", conflicts with it]
