name: An orphan that the latest commit declares again is not pruned
rules: [I13]
plan: &plan
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - open: feat
  - push: true
    plan: []
  - push: true
    plan: *plan
    unheard: true
  - command: prune reports
    expect:
      status: failed
      neon: [reports]
      lines:
        reports: { code: RESOURCE_IN_USE, says: [line reports of release.plan.yaml declares it, lockkeeper apply] }
  - command: apply
    expect: { status: complete, writes: 0, drift: [] }
