name: A forgotten resource is not deleted by its remaining user
rules: [I13, I5]
plan:
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - open: one
  - open: two
  - command: forget reports
    on: one
    expect: { status: complete, requests: 0, managed: 0, kept: ["~forgotten"] }
  - close: true
    on: two
    expect: { status: complete, writes: 0, neon: [reports] }
