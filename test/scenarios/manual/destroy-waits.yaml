name: A destroy keeps a step's dependencies until its undo is confirmed
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - id: invite
    adapter: manual
    op: step
    title: Invite the bot
    instructions: Press Invite.
    undo: Remove the bot.
    depends_on: [db]
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb, depends_on: [invite] }
steps:
  - open: feat
  - comment: /lockkeeper confirm invite
    expect: { status: complete }
  - close: true
    expect:
      kind: destroy
      status: partial
      lines:
        callback: destroyed
        invite: { status: waiting, waitingFor: confirmation, code: MANUAL_STEP_PENDING }
        db: { status: waiting, waitingOn: invite }
      neon: [feat]
      clerk: []
      comment: ["**Manual undo for line `invite`", "Remove the bot."]
      check: { conclusion: action_required }
  - comment: /lockkeeper confirm invite
    expect: { kind: destroy, status: complete, lines: { invite: destroyed, db: destroyed }, neon: [] }
