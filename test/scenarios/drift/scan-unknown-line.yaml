name: Every run and scan warns about a drift rule for an unknown line
policy:
  version: 1
  events: { push: [preview] }
  environments:
    preview:
      drift:
        enabled: true
        schedule: 1h
        lines: [evn]
        ignore:
          - { line: nope, reason: nobody knows }
          - { resource: Vercel variable NOPE, reason: gone }
          - { resource: "env:preview:feat:MODE", path: values.MODE, reason: there }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one } }]
steps:
  - main: true
    expect:
      status: complete
      warnings:
        - { code: POLICY_DOUBTFUL, says: ["`drift.lines` for preview refers to `evn`", "did you mean `env`"] }
        - { code: POLICY_DOUBTFUL, says: ["`drift.ignore` for preview refers to `nope`"] }
  - schedule: 15
    expect: { kind: drift, status: complete, requests: 0, warnings: [POLICY_DOUBTFUL, POLICY_DOUBTFUL], writes: 0 }
  - command: drift --branch main --installation lockkeeper --text
    expect:
      exit: 0
      says:
        - "1 in sync"
        - "`drift.lines` for preview refers to `evn`"
        - "entry `Vercel variable NOPE`"
        - "!entry `env:preview"
      writes: 0
