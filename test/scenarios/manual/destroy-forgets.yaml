name: A destroy drops a step without undo instructions
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
steps:
  - open: feat
  - comment: /lockkeeper confirm invite
    expect: { status: complete, ledger: { invite: ["lockkeeper step:Invite the bot"] } }
  - close: true
    expect: { kind: destroy, status: complete, lines: { invite: destroyed }, ledger: {} }
  - reopen: true
    expect: { status: partial, lines: { invite: waiting } }
