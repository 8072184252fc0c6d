name: Previews, a removal that waits for a manual step is left to wait
rules: [P13]
policy: { version: 1, environments: { preview: { previews: { idle: 1d } } } }
plan:
  - { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite., undo: Remove the bot. }
steps:
  - open: feat
  - { comment: /lockkeeper confirm invite, expect: { status: complete } }
  - { schedule: 1441, expect: { kind: destroy, status: partial, check: neutral } }
  - { schedule: 15, expect: { runs: [] } }
  - { comment: /lockkeeper confirm invite, expect: { kind: destroy, status: complete, ledger: {} } }
  - { comment: /lockkeeper retry, expect: { kind: apply, status: partial } }
