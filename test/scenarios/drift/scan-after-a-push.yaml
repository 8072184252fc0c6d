name: A push rescans only drifted and failed lines
policy:
  version: 1
  events: { push: [preview] }
  environments:
    preview:
      protected: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
      drift: { enabled: true, schedule: 1h }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/one }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    expect: { runs: [complete], findings: null }
  - edit: [{ vercel.delete: { key: MODE, branch: feat } }]
  - schedule: 60
    expect: { findings: { by: schedule, env: { news: 1 }, callback: {} } }
  # A run blocked by drift triggers a full scan when it ends. Here no run starts.
  - policy:
      version: 1
      events: { push: [] }
      environments: { preview: { drift: { enabled: true, schedule: 1h } } }
  - main: true
    expect:
      findings:
        by: push
        partial: true
        env: { looked: "yes", drifted: { "env:preview:feat:MODE": missing }, news: 0 }
        callback: null
