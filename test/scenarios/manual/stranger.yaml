name: Confirming requires write access
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
steps:
  - open: feat
    expect: { status: partial }
  - comment: /lockkeeper confirm invite
    as: stranger
    expect: { log: has no write access }
  - push: true
    expect: { status: partial, lines: { invite: waiting } }
