name: A comment confirms a step, the run resumes, and the step stays done
rules: [I10]
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb, depends_on: [invite] }
steps:
  - open: feat
    expect: { status: partial }
  - comment: /lockkeeper confirm invite
    expect:
      status: complete
      round: 2
      lines: { invite: { status: applied, notes: { done: "~confirmed by" } }, callback: applied }
      ledger: { invite: ["lockkeeper step:Invite the bot"] }
      check: success
  - comment: /lockkeeper confirm invite
  - push: true
    expect: { status: complete, lines: { invite: unchanged, callback: unchanged } }
