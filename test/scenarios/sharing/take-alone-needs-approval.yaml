name: Taking a resource needs approval even if nothing else changes, and a rejection leaves it with the preview
rules: [I13, I7]
plan:
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - open: feat
  - main: true
    plan:
      - { id: reports, adapter: neon, op: branch, name: reports }
    expect: { status: awaiting, writes: 0 }
  - command: reject $digest
    as: robin
    expect: { status: rejected }
  - close: true
    on: feat
    expect: { status: complete, neon: [] }
