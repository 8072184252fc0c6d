name: An unconfirmed step blocks only its dependents and rolls nothing back
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - id: invite
    adapter: manual
    op: step
    title: "Invite the bot to #releases"
    instructions: |
      1. Open **settings**.
      2. Press Invite.
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/cb, depends_on: [invite] }
steps:
  - open: feat
    expect:
      status: partial
      lines:
        db: applied
        invite:
          status: waiting
          waitingFor: confirmation
          code: MANUAL_STEP_PENDING
          says: lockkeeper run confirm invite
          report: { manual: { title: "Invite the bot to #releases", action: do, observable: false } }
        callback: { status: waiting, waitingFor: confirmation, waitingOn: invite }
      neon: [feat]
      clerk: []
      comment: ["**Manual step for line", "Press Invite", "/lockkeeper confirm invite"]
      check: { conclusion: action_required, title: waiting for confirmation }
