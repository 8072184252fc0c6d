name: A row with pending changes and drift has an independent checkbox for each
rules: [I7]
policy:
  version: 1
  events: { push: [production] }
  dashboard: { enabled: true }
  environments:
    production:
      drift: { enabled: true, schedule: 1h }
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one }
steps:
  - main: true
  - checkbox: apply
    as: robin
    expect: { status: complete, clerk: [https://feat.acme.example/one], rows: { production: in-sync } }
  - edit: [{ vercel.set: { key: MODE, target: production, value: by hand } }]
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, target: production, values: { MODE: one } }
      - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/two }
  - schedule: 60
    expect: { rows: { production: pending }, checked: 0 }
  - checkbox: repair
    as: robin
    expect:
      status: complete
      lines: { env: applied }
      vercel: { MODE@production: one }
      clerk: [https://feat.acme.example/one]
      report: { decisions: [{ person: robin, through: tick }] }
      rows: { production: pending }
  - checkbox: apply
    as: robin
    expect:
      status: complete
      clerk: [https://feat.acme.example/one, https://feat.acme.example/two]
      rows: { production: in-sync }
