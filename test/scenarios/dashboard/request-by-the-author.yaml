name: Neither the commit's author nor a non-approver can approve a repair
rules: [I7]
policy:
  version: 1
  events: { push: [production] }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }]
steps:
  - main: true
    as: kim
  - checkbox: apply
    as: kim
    expect: { runs: [], writes: 0, dashboardRequests: [apply refused], dashboardReplies: ["@kim", NOT_AN_APPROVER] }
  - checkbox: apply
    as: alex
    expect: { runs: [], writes: 0, dashboardReplies: ["@alex", NOT_AN_APPROVER] }
  - checkbox: apply
    as: robin
    expect: { status: complete, rows: { production: in-sync } }
