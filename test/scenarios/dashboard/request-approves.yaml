name: An approver's dashboard request counts as one of two required approvals
rules: [I7, P7]
policy:
  version: 1
  events: { push: [production] }
  dashboard: { enabled: true }
  environments:
    production:
      required: 2
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }]
steps:
  - main: true
    expect: { status: awaiting, rows: { production: "pending, asking" } }
  - checkbox: apply
    as: alex
    expect:
      status: awaiting
      writes: 0
      dashboardRequests: [apply done]
      checked: 0
      rows: { production: "pending, asking" }
  - checkbox: apply
    as: robin
    expect:
      status: complete
      vercel: { MODE@production: one }
      report: { decisions: [{ person: alex, through: tick }, { person: robin, through: tick }] }
      rows: { production: in-sync }
      dashboardRequests: [apply done, apply done]
      checked: 0
