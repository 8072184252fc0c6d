name: Changed instructions need a new confirmation
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
steps:
  - open: feat
  - comment: /lockkeeper confirm invite
    expect: { status: complete }
  - push: true
    plan:
      - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: "Press Invite, then Allow." }
    expect: { status: partial, lines: { invite: { status: waiting, code: MANUAL_STEP_PENDING } }, comment: then Allow }
  - comment: /lockkeeper confirm invite
    expect: { status: complete, lines: { invite: applied } }
