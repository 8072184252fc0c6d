name: A release is named by its subject wherever it is shown, with secrets masked
policy:
  version: 1
  events: { push: [preview] }
  dashboard: { enabled: true }
secrets: { STRIPE_KEY: sk-subject-canary-71c4 }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { KEY: { secret: env://STRIPE_KEY } } }]
steps:
  - main: { author: mona, message: Rotate sk-subject-canary-71c4 in checkout }
    expect: { status: complete, dashboard: [Rotate, in checkout, "!sk-subject-canary"] }
  - command: status
    expect: { says: [“Rotate, in checkout”, "!sk-subject-canary"] }
  - command: status --history
    expect: { says: [Rotate, in checkout, "!sk-subject-canary", "!clone"] }
