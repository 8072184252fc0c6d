name: A literal that changes during approval is shown with both values in Slack, GitHub and the CLI, without secrets
rules: [I1, I12]
policy:
  version: 1
  environments:
    preview:
      protected: true
      approvers: [{ github: robin, slack: U0000ROBIN }, { github: alex, slack: U0000ALEX }]
      slack: { channel: C0RELEASES, mention: S0RELEASERS }
plan:
  - id: env
    adapter: vercel
    op: env
    branch: feat
    values: { APP_MODE: classic, STRIPE_KEY: { secret: env://STRIPE_KEY } }
steps:
  - open: feat
    expect:
      status: awaiting
      writes: 0
      cards: 1
      card: [APP_MODE, classic, "!modern", "!canary"]
      comment: [classic, "!canary"]
  - secrets: { STRIPE_KEY: canary-rotated-91ab22 }
  - push: true
    plan:
      - id: env
        adapter: vercel
        op: env
        branch: feat
        values: { APP_MODE: modern, STRIPE_KEY: { secret: env://STRIPE_KEY } }
    expect:
      status: awaiting
      writes: 0
      questions: 1
      card: ['"classic", now "modern"', "!canary"]
      comment: ['"classic", now "modern"', "!canary"]
      check: { conclusion: action_required, says: ['"classic", now "modern"', "!canary"] }
  - command: diff $digest1 $digest2
    expect:
      exit: 0
      says:
        - 'values.APP_MODE: (none) → "classic"; now (none) → "modern"'
        - "values.STRIPE_KEY: (none) → (secret)"
        - "!canary"
