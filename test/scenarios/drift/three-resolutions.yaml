name: A drift refusal gives the location, time, last writer and three resolutions, also in the comment and check
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: preview } }]
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: by-hand } }]
  - push: true
    expect:
      status: failed
      lines:
        env:
          status: blocked
          code: DRIFT_CHANGED
          says:
            - "values.MODE"
            - "since run"
            - "last in sync at"
            - "`lockkeeper drift reconcile env --pr"
            - '`lockkeeper drift accept env --until 7d --reason "why" --pr'
            - "edit the line"
      drift: [{ kind: changed, line: env }]
      comment: [DRIFT_CHANGED, /lockkeeper reconcile env, /lockkeeper accept env]
      check: { conclusion: failure, says: [lockkeeper drift reconcile env] }
      vercel: { MODE@preview/feat: by-hand }
      writes: 0
  - command: plan
    expect:
      {
        exit: 1,
        lines: { env: { status: blocked, code: DRIFT_CHANGED } },
        says: [lockkeeper drift accept env],
        writes: 0,
      }
