name: A revert to the confirmed instructions warns that an apply showed others in between
plan: &a
  - { id: dns, adapter: manual, op: step, title: Set DNS, instructions: Point to A. }
steps:
  - open: feat
  - comment: /lockkeeper confirm dns
    expect: { status: complete }
  - push: true
    plan:
      - { id: dns, adapter: manual, op: step, title: Set DNS, instructions: Point to B. }
    expect: { status: partial, lines: { dns: waiting } }
  - push: true
    plan: *a
    expect: { status: complete, lines: { dns: unchanged }, warnings: [MANUAL_STEP_REVERTED] }
  - push: true
    expect: { status: complete, lines: { dns: unchanged }, warnings: [] }
