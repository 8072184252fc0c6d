name: A run cancelled while awaiting approval cannot be approved later
rules: [I7, P7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    unheard: true
  - command: cancel $run
    as: alex
    expect:
      {
        exit: 0,
        status: cancelled,
        codes: [CANCELLED],
        says: ["No changes were made", "!undo"],
        runLog: cancelled,
        writes: 0,
        check: { conclusion: cancelled, title: no changes made },
      }
  - command: retry $run
    as: robin
    expect: { exit: 2, code: ENV_NOT_APPROVED, status: awaiting, writes: 0 }
