name: Previews, a failed removal is repeated and does not fail the check
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1, environments: { preview: { previews: { idle: 1d } } } }
steps:
  - open: feat
  - schedule: 1441
    chaos: &refused [{ provider: neon, on: DELETE /projects/*/branches/*, fail: { status: 403 } }]
    expect: { kind: destroy, status: failed, neon: [pr-1], check: neutral }
  - schedule: 60
    expect: { runs: [complete], neon: [], comment: Preview expired }
  - push: true
  - schedule: 1441
    chaos: *refused
    expect: { kind: destroy, status: failed }
  - comment: /lockkeeper retry
    expect: { kind: apply, status: complete, check: success }
  - schedule: 60
    expect: { runs: [superseded], neon: [pr-1], comment: "!expired" }
