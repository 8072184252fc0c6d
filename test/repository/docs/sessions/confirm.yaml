name: A step waits for a person and goes on when it is confirmed
rules: [R1.38]
plan:
  - id: invite
    adapter: manual
    op: step
    title: "Invite the bot to #releases"
    instructions: Open the channel, press **Invite**, choose `release-bot`.
steps:
  - open: feat
    unheard: true
  - command: apply --pr 1 --stack lockkeeper
    expect: { exit: 2, code: MANUAL_STEP_PENDING }
  - command: confirm invite --pr 1 --stack lockkeeper
    expect: { exit: 0, status: complete }
