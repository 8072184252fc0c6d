name: The dashboard repairs the released commit without checks, and writes nothing of one that failed them
rules: [P18]
policy:
  version: 1
  events: { push: [staging] }
  environments:
    staging:
      wait_for: [test]
      drift: { enabled: true, schedule: 1h }
plan:
  - &env {
      id: env,
      adapter: vercel,
      op: env,
      target: preview,
      branch: live,
      values: { MODE: one },
      environments: [staging],
    }
steps:
  - main: true
  - ciCheck: { name: test }
  - ciCheck: { name: test, state: failure }
  - edit: [{ vercel.set: { key: MODE, branch: live, value: by hand } }]
  - schedule: 60
  - checkbox: repair
    expect: { vercel: { MODE@preview/live: one } }
  - main: true
    plan: [{ <<: *env, values: { MODE: two } }]
  - ciCheck: { name: test, state: failure }
  - schedule: 60
  - checkbox: apply
    expect: { writes: 0, dashboardReplies: [did not pass its checks] }
  - edit: [{ vercel.set: { key: MODE, branch: live, value: by hand } }]
  - schedule: 60
    except: { advice: A drift notice does not know that the pending commit failed its checks }
    expect: { findings: { repair: null } }
