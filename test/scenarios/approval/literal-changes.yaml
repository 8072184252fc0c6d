name: A literal that changes during approval is shown with both values in every channel, without secrets
rules: [I1, I12]
policy:
  version: 1
  environments:
    preview:
      protected: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - id: env
    adapter: vercel
    op: env
    branch: feat
    values: { APP_MODE: classic, STRIPE_KEY: { secret: env://STRIPE_KEY } }
steps:
  - open: feat
    expect: { status: awaiting, writes: 0, comment: [classic, "!Otherwise"] }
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
      comment: [Changed since plan, APP_MODE, '"classic", now "modern"', "!canary"]
      check: { conclusion: action_required, says: ['"classic", now "modern"', "!canary"] }
  - minutes: 1
  - command: apply --pr 1 --installation lockkeeper
    as: robin
    expect: { exit: 2, status: awaiting, says: ["!canary"] }
  - command: diff $digest1 $digest2
    expect:
      exit: 0
      says:
        - 'values.APP_MODE: (none) → "classic"; now (none) → "modern"'
        - "values.STRIPE_KEY: (none) → (secret)"
        - "!canary"
        - The commit differs
