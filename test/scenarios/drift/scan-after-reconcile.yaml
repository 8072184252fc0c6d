name: The scan that follows a reconcile clears stored drift, and the next finds nothing new
policy:
  version: 1
  events: { push: [preview] }
  environments:
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
    preview: { drift: { enabled: true, schedule: 1h } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }
steps:
  - main: true
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by hand } }]
  - schedule: 15
    expect: { found: { env: { drifted: ["env:preview:feat:MODE"], notified: 1 } } }
  - command: reconcile env --branch main
    expect:
      {
        status: complete,
        findings: { partial: true },
        found: { env: { drifted: [], notified: 0, clean: true } },
        notices: [],
      }
  - schedule: 60
    expect: { findings: { env: { drifted: {}, news: 0 } }, notices: [] }
