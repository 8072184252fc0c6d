name: Authorized users can cancel and undo by comment, and refusals get a reply
rules: [P1, I7]
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    expect: { status: partial, neon: [feat] }
  - comment: /lockkeeper cancel ffffffffffff
    as: alex
    expect: { comment: [cancel ffffffffffff, was not found], writes: 0 }
  - comment: /lockkeeper undo $run
    as: alex
    expect: { comment: [was not accepted, has not ended], writes: 0 }
  - comment: /lockkeeper cancel $run
    as: alex
    expect: { runs: [cancelled], check: cancelled, writes: 0, neon: [feat] }
  - comment: /lockkeeper undo $run
    as: alex
    expect: { runs: [complete], kind: prune, neon: [] }
