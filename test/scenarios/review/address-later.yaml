name: The comment leads with the preview's address once the deployment is ready, although no line uses it
plan:
  - { id: env, adapter: vercel, op: env, values: { MODE: one } }
  - { id: more, adapter: vercel, op: env, values: { LEVEL: one } }
steps:
  - open: feat
    expect: { status: complete, comment: ["!Preview"] }
  - deployment: READY
    expect:
      writes: 0
      comment: [".\n\n**Preview:** <https://", "([this commit](https://", "!**Previews**"]
      check: { conclusion: success, says: "**Preview:** <https://" }
  - command: plan
    expect: { says: "Preview: https://", report: { previews: [{ line: env }] } }
  - schedule: 15
    expect: { requests: 0 }
  # A failed build fails nothing, and the address of the earlier commit is not passed off as this one's.
  - push: true
    expect: { status: complete, comment: ["!Preview"] }
  - deployment: ERROR
    expect: { comment: ["!Preview"], check: success }
  - push: true
  # Without the event, the sweep finds the deployment.
  - edit: [{ vercel.finish: { sha: $sha } }]
  - schedule: 15
    expect: { comment: ["**Preview:** <https://"] }
  - close: true
    expect: { comment: ["!Preview"] }
