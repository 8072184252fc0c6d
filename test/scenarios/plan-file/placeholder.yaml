name: A line that fails with a placeholder names it
plan:
  version: 1
  providers: { neon: { project: fill-in-the-neon-project-id } }
  changes: [{ id: db, adapter: neon, op: branch }]
steps:
  - open: feat
    expect: { status: failed, writes: 0, comment: Replace the placeholder }
  - command: plan
    expect: { exit: 1, says: Replace the placeholder }
  - command: validate
    expect: { exit: 0, says: [providers.neon.project, Neon console] }
