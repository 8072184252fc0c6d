name: Values reach Vercel as typed, and the comment shows line breaks and hides a URL's password
plan: |
  version: 1
  providers: { vercel: { project: storefront, team: acme } }
  changes:
    - id: vars
      adapter: vercel
      op: env
      values:
        SDK: 1.10
        PASTED: “yes”
        BROKEN: "a\n"
        DATABASE_URL: postgres://app:inlineCanary41@db.example/app
steps:
  - open: feat
    expect:
      status: complete
      codes: [VALUE_AMBIGUOUS, PASSWORD_IN_URL]
      vercel: { SDK@preview/feat: "1.10", DATABASE_URL@preview/feat: "postgres://app:inlineCanary41@db.example/app" }
      lines: { vars: { changes: "!inlineCanary41" } }
      comment: ['`"a\n"`', "app:[REDACTED]@db.example", "!inlineCanary41"]
      check: { says: "!inlineCanary41" }
      log: "!inlineCanary41"
