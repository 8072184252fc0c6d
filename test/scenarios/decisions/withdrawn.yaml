name: After a withdrawal the request stays pending and the user can decide again
rules: [P7, I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting }
  - command: approve $digest
    as: robin
    unheard: true
  - command: withdraw $digest
    as: robin
    expect: { exit: 0, status: awaiting, writes: 0 }
  - command: withdraw $digest
    as: alex
    expect: { exit: 2, code: NOT_FOUND, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { exit: 0, status: complete, neon: [live] }
  - command: withdraw $digest
    as: robin
    expect: { exit: 2, code: QUESTION_UNKNOWN, says: complete }
