name: Only a manual step is confirmed
host: machine
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
steps:
  - command: confirm invite
    expect: { exit: 2, code: USAGE }
  - command: apply
    expect: { exit: 2 }
  - command: confirm db
    expect: { exit: 2, code: USAGE }
