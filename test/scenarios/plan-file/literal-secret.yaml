name: A literal under a secret-looking name is refused, and the value is shown nowhere
secrets: { LEAKED: literal-that-looks-like-a-secret }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { API_TOKEN: something-plain } }
steps:
  - open: feat
    expect:
      { status: failed, problem: { code: SECRET_LITERAL, says: API_TOKEN }, requests: 0, comment: "!something-plain" }
