name: A suggested comment reaches only its own plan and environment
policy:
  version: 1
  plans: [{ name: main, path: release.plan.yaml }, { name: api, path: api.yaml }]
  events: { pull_request: [preview], push: [staging] }
  environments: { staging: {} }
plan:
  version: 1
  environments: [preview, staging]
  changes:
    - {
        id: dns,
        adapter: manual,
        op: step,
        title: Add,
        instructions: Add it.,
        undo: Remove it.,
        environments: [preview],
      }
    - { id: url, adapter: clerk, op: redirect_allow, url: "https://acme.example/a", environments: [staging] }
steps:
  - open: feat
    files:
      api.yaml: |
        version: 1
        changes: [{ id: dns, adapter: manual, op: step, title: Point, instructions: Point it., environments: [preview] }]
    expect:
      comment: ["`/lockkeeper confirm dns --plan release.plan.yaml`", "`/lockkeeper confirm dns --plan api.yaml`"]
  - comment: /lockkeeper confirm dns --plan release.plan.yaml
    expect: { comment: "`/lockkeeper confirm dns --plan api.yaml`" }
  - merge: true
  - comment: /lockkeeper confirm dns --env preview --plan release.plan.yaml
    expect: { kind: destroy, status: complete }
  - open: drop
    plan:
      version: 1
      environments: [preview, staging]
      changes:
        [{ id: other, adapter: clerk, op: redirect_allow, url: "https://acme.example/b", environments: [staging] }]
  - merge: true
    expect:
      comment: "`/lockkeeper prune --all --env staging --plan release.plan.yaml`"
      comments: { drop: "!confirm dns" }
