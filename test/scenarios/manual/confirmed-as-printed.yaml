name: The printed confirm command works for a production step
plan: [{ id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }]
steps:
  - main: true
    as: kim
  - command: approve $digest
    as: robin
    expect:
      {
        exit: 2,
        says:
          [
            "When the step is done, an approver can run:\n    lockkeeper run confirm invite --env production --branch main --installation lockkeeper",
          ],
      }
