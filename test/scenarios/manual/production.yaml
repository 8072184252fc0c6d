name: In production a step is part of what is approved, and an approver confirms it
rules: [I7]
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - { id: db, adapter: neon, op: branch, name: feat, depends_on: [invite] }
steps:
  - main: true
    as: kim
    expect:
      status: awaiting
      lines: { invite: todo, db: create }
      check: { conclusion: action_required, title: 1 manual step }
  - command: approve $digest
    as: robin
    expect: { exit: 2, code: MANUAL_STEP_PENDING, status: partial, lines: { invite: waiting, db: waiting }, neon: [] }
  - command: confirm invite --env production --branch main
    as: robin
    expect: { exit: 0, status: complete, lines: { invite: applied, db: applied }, neon: [feat] }
