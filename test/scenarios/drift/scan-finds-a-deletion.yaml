name: A scan finds deleted and replaced resources
policy:
  version: 1
  events: { push: [preview] }
  environments: { preview: { drift: { enabled: true, schedule: 1h } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: two } }
steps:
  - main: true
  - edit: [{ vercel.delete: { key: MODE, branch: feat } }]
  - schedule: 15
    expect:
      findings: { env: { drifted: { "env:preview:feat:MODE": missing }, news: 1 }, repair: [env], apply: null }
      notices: [["env:preview:feat:MODE"]]
      drift: [{ kind: missing, line: env }]
      writes: 0
