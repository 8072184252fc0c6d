name: The pull request's comment has production's plan, the way to approve it, and its decisions until the merge
rules: [I1]
policy:
  version: 1
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      approve_on_pull_request: true
      read_credentials: { VERCEL_TOKEN: VERCEL_READ }
secrets: { VERCEL_READ: vercel_read_only_token_of_production }
plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - open: feat
    expect:
      comments:
        feat:
          ["`production` after merge: 1 to create", MODE, 0 of 1 approvals, /lockkeeper approve, "`preview`: Applied"]
  - comment: /lockkeeper reject $digest not now
    as: robin
    expect: { comments: { feat: ["⛔ Lockkeeper, `production` after merge: Rejected", "!/lockkeeper approve"] } }
  - minutes: 1
  - comment: /lockkeeper plan
    as: robin
    expect:
      runs: [complete]
      comments: { feat: ["🔎 Lockkeeper, `production` after merge", 0 of 1 approvals, "!USAGE"] }
  - minutes: 1
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { comments: { feat: [Approved by robin] } }
  - merge: true
    expect: { comments: { feat: ["after merge: Merged", "said: 1 to create", "!0 of 1 approvals"] } }
