name: A CLI confirmation resumes the run, and repeating it has no effect
host: machine
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
steps:
  - command: apply
    expect:
      exit: 2
      code: MANUAL_STEP_PENDING
      says: ["Manual step for line invite: Invite the bot", "Press Invite.", "lockkeeper run confirm invite"]
      lines: { db: applied, invite: waiting }
  - command: confirm invite
    expect: { exit: 0, status: complete, lines: { db: unchanged, invite: applied } }
  - command: confirm invite
    expect: { exit: 0 }
  - command: apply
    expect: { exit: 0, lines: { invite: unchanged } }
