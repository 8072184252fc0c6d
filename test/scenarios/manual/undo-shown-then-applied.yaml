name: An apply after an unconfirmed undo warns that the step may have been undone
plan:
  - { id: dns, adapter: manual, op: step, title: Set DNS, instructions: Add the record., undo: Delete the record. }
steps:
  - open: feat
  - comment: /lockkeeper confirm dns
  - close: true
    expect: { status: partial, lines: { dns: waiting } }
  - reopen: true
    expect: { status: complete, lines: { dns: unchanged }, warnings: [MANUAL_STEP_REVERTED] }
