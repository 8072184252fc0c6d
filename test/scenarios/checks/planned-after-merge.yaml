name: If the policy allows no preview, a check lists the lines to be planned after the merge
rules: [I1, I7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      providers: { neon: [{}], http: [{}] }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [production] }
  - { id: env, adapter: vercel, op: env, target: production, values: { FEATURE: "on" }, environments: [production] }
steps:
  - open: feat
    expect: &named
      runs: []
      asked: []
      writes: 0
      check:
        conclusion: neutral
        title: "1 line planned after merge, 1 refused by policy"
        says:
          - "`db`: planned after merge"
          - NEON_API_KEY
          - "`env`: refused by policy"
          - "no secrets were read"
          - read_credentials
  - rerun: check
    expect: *named
