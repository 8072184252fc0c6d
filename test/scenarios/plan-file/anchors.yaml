name: YAML anchors work and produce a warning
plan: |
  version: 1
  providers: &p { neon: { project: calm-river-12345678 } }
  changes:
    - { id: db, adapter: neon, op: branch, name: &n feat }
    - { id: other, adapter: neon, op: branch, name: feat-2, depends_on: [db] }
steps:
  - open: feat
    expect: { status: complete, warnings: [YAML_ANCHOR] }
