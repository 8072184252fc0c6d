name: No field of a manual step may contain a secret
plan:
  - id: invite
    adapter: manual
    op: step
    title: Invite the bot
    instructions: "Use {key}."
    vars: { key: { secret: env://STRIPE } }
secrets: { STRIPE: a-secret-nobody-may-see }
steps:
  - open: feat
    expect: { status: failed, problem: PARAM_INVALID, writes: 0 }
