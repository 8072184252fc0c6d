name: Undoing a production step needs one approval and an approver's confirmation
rules: [I7, I12]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
  - id: invite
    adapter: manual
    op: step
    title: Invite the bot
    instructions: Press Invite.
    undo: Remove the bot.
    depends_on: [db]
steps:
  - main: true
    as: kim
  - command: approve $digest
    as: robin
    expect: { status: partial }
  - command: confirm invite --env production --branch main
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
    as: kim
    expect:
      {
        exit: 2,
        status: awaiting,
        lines: { invite: todo, db: delete },
        says: "Manual undo for line invite: Invite the bot",
      }
  - command: approve $digest
    as: robin
    expect:
      { exit: 2, code: MANUAL_STEP_PENDING, status: partial, lines: { invite: waiting, db: waiting }, neon: [live] }
  - command: confirm invite --env production --branch main
    as: robin
    expect:
      { exit: 0, kind: destroy, status: complete, lines: { invite: destroyed, db: destroyed }, neon: [], managed: 0 }
