name: A failed run requests no confirmation, and the next run shows the step again
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb, depends_on: [db] }
steps:
  - open: feat
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 500 } }]
    expect:
      status: failed
      lines: { invite: waiting, callback: failed }
      comment: [Press Invite., "!lockkeeper run confirm invite", Confirm the step in the next run]
  - command: receipt $run
    expect: { says: ["Manual step for line invite", "!lockkeeper run confirm", in the next run] }
  - command: apply
    expect: { status: partial, says: [lockkeeper run confirm invite] }
  - command: runs
    expect: { says: ["Waiting:", "invite: Invite the bot", "lockkeeper run confirm invite"] }
  - command: show
    expect: { says: ["invite: Invite the bot", "lockkeeper run confirm invite"] }
  - command: confirm invite
    expect: { status: complete }
