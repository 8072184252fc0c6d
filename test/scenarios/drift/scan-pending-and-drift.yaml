name: Pending changes and drift get separate checkboxes, and a resource with both counts as pending
policy:
  version: 1
  events: { push: [preview] }
  environments:
    { preview: { drift: { enabled: true, schedule: 1h, show: ["vercel.env#values.BOTH", "vercel.env#values.OTHER"] } } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: two, BOTH: three } }
steps:
  - main: true
  - edit:
      - { vercel.set: { key: OTHER, branch: feat, value: by hand } }
      - { vercel.set: { key: BOTH, branch: feat, value: by hand } }
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: other, OTHER: two, BOTH: four } }
    # Drift blocks the push, so a scan updates the dashboard row instead.
    expect:
      kind: drift
      status: complete
      codes: [DRIFT_CHANGED]
      findings: { by: person, apply: [env], repair: [env] }
      rows: { preview: pending }
  - schedule: 15
    expect:
      status: complete
      findings:
        env:
          drifted: { "env:preview:feat:OTHER": changed, "env:preview:feat:BOTH": changed }
          pending: ["env:preview:feat:MODE", "env:preview:feat:BOTH"]
        apply: [env]
        repair: [env]
      rows: { preview: pending }
      dashboard:
        - "**Repair** 1 drifted resource only"
        - "**Apply** 2 pending changes"
        - "2 to update (1 also drifted); drift: 1 changed"
      writes: 0
  - command: drift --branch main --installation lockkeeper --text
    expect:
      exit: 0
      says:
        - 'values.OTHER  "two" → "by hand"'
        - 'values.BOTH  … → "by hand"'
        - "a change is also pending"
        - '!"four"'
        - '!"three"'
      writes: 0
