name: Withdrawing a consumed approval is refused and suggests cancel
rules: [P7]
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - { id: db, adapter: neon, op: branch, name: feat, depends_on: [invite] }
steps:
  - main: true
    as: kim
  - command: approve $digest
    as: robin
    expect: { exit: 2, code: MANUAL_STEP_PENDING, status: partial }
  - command: withdraw $digest
    as: robin
    expect: { exit: 2, code: TOO_LATE, says: lockkeeper run cancel, writes: 0 }
  - command: cancel $run
    as: robin
    expect: { exit: 0, status: cancelled, says: No changes were made, writes: 0, neon: [] }
  - command: confirm invite --env production --branch main
    as: robin
    expect: { exit: 2, code: USAGE, writes: 0, neon: [] }
