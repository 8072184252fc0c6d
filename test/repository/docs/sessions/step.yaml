name: On a machine of one's own a step waits for a person, too
rules: [R1.38]
host: machine
plan:
  - id: invite
    adapter: manual
    op: step
    title: "Invite the bot to #releases"
    instructions: Open the channel, press **Invite**, choose `release-bot`.
steps:
  - command: apply
    expect: { exit: 2, code: MANUAL_STEP_PENDING }
