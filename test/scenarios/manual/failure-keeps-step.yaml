name: A rollback leaves a confirmed step done
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb, depends_on: [invite, db] }
steps:
  - open: feat
    expect: { status: partial, neon: [feat] }
  - comment: /lockkeeper confirm invite
    chaos: [{ provider: clerk, on: POST /redirect_urls, fail: { status: 500 } }]
    expect:
      status: failed
      lines: { invite: applied, callback: failed }
      neon: []
      ledger: { invite: ["lockkeeper step:Invite the bot"] }
