name: Accepted drift is reported as new only after the acceptance expires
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
    expect: { findings: { env: { news: 1 } }, notices: [["env:preview:feat:MODE"]] }
  - command: accept env --until 2h --reason "the vendor measures" --branch main
    expect: { exit: 0, status: complete }
  - schedule: 60
    expect:
      status: complete
      findings: { env: { drifted: {}, accepted: { "env:preview:feat:MODE": the vendor measures } }, repair: null }
      dashboard: ["found accepted drift: `Vercel variable MODE (preview, branch feat)` until"]
      notices: []
  - schedule: 75
    expect:
      findings: { env: { drifted: { "env:preview:feat:MODE": changed }, accepted: {}, news: 1 }, repair: [env] }
      dashboard: ["!accepted drift", "!last in sync"]
      notices: [["env:preview:feat:MODE"]]
