name: Each of two undo steps needs its own confirmation
rules: [P5]
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite., undo: Remove the bot. }
  - { id: book, adapter: manual, op: step, title: Book a room, instructions: Call the desk., undo: Cancel the room. }
steps:
  - open: feat
    expect: { status: partial, lines: { invite: waiting, book: waiting } }
  - comment: /lockkeeper confirm invite
    expect: { status: partial, round: 2, lines: { invite: applied, book: waiting } }
  - comment: /lockkeeper confirm book
    expect: { status: complete, round: 3 }
  - close: true
    expect: { kind: destroy, status: partial, round: 1 }
  - comment: /lockkeeper confirm book
    expect: { kind: destroy, status: partial, round: 2, lines: { book: destroyed, invite: waiting } }
  - comment: /lockkeeper confirm invite
    expect: { kind: destroy, status: complete, round: 3, ledger: {} }
